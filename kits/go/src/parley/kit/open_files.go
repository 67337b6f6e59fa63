package kit

// Answers a node's system calls on the files that it has opened.

import (
	"encoding/binary"
	"io"
	"os"
	"sort"
	"syscall"
	"unsafe"
)

const (
	ownTempDir    = "/parley" // os.TempDir() of each node. It is empty at first, and the same on every machine.
	mostFileBytes = 64 << 20
)

type openFile struct {
	file     uint64 // 0 for a folder of the machine
	path     string
	flags    int
	offset   int64
	unlisted []string
}

func (d *disk) status(file uint64) syscall.Stat_t {
	status := syscall.Stat_t{Ino: file, Nlink: 1, Mode: syscall.S_IFDIR | 0o700, Blksize: 4096}
	if file != 0 && !d.isFolder(file) {
		status.Mode, status.Size = syscall.S_IFREG|0o600, int64(len(d.inode(file).data))
	}
	return status
}

func requireSmallFile(size int64) {
	if size > mostFileBytes {
		refuse("a node's file would have %d bytes, and the limit is %d; configure smaller ones (%v)", size, mostFileBytes, callersHere())
	}
}

func (c *Context) resize(file uint64, size int64) syscall.Errno {
	if file == 0 || c.disk.isFolder(file) {
		return syscall.EISDIR
	} else if requireSmallFile(size); size < 0 {
		return syscall.EINVAL
	} else if size != c.disk.status(file).Size {
		c.changeDisk(diskChange{Action: diskTruncate, File: file, Offset: size})
	}
	return 0
}

func (c *Context) onDescriptor(call *systemCall) (int64, syscall.Errno) {
	d, descriptor := c.disk, call.words[0]
	switch call.trap {
	case syscall.SYS_MMAP:
		descriptor = call.words[4]
	case syscall.SYS_MUNMAP:
		return 0, d.unmap(call.words[0])
	case sysCopyRange, syscall.SYS_SENDFILE, syscall.SYS_SPLICE: // Go then reads and writes
		return 0, syscall.EINVAL
	}
	f := d.open[int32(descriptor)]
	if f == nil || descriptor>>32 != 0 {
		return 0, notOurs
	}
	switch call.trap {
	case syscall.SYS_READ, syscall.SYS_PREAD64, syscall.SYS_WRITE, syscall.SYS_PWRITE64:
		return c.transfer(call, f)
	case syscall.SYS_LSEEK:
		return f.seek(int64(call.words[1]), call.words[2], d.status(f.file).Size)
	case syscall.SYS_GETDENTS64:
		return d.list(f, call.buffer())
	case syscall.SYS_MMAP:
		return d.mapFile(call, f)
	case syscall.SYS_FTRUNCATE:
		return 0, c.resize(f.file, int64(call.words[1]))
	case syscall.SYS_FALLOCATE:
		const keepsSize = 1
		if end := int64(call.words[2] + call.words[3]); call.words[1] > keepsSize {
			return 0, syscall.EOPNOTSUPP
		} else if call.words[1] == 0 && end > d.status(f.file).Size {
			return 0, c.resize(f.file, end)
		}
	case syscall.SYS_FSYNC, syscall.SYS_FDATASYNC:
		if file := f.file + d.roots[f.path]; file != 0 {
			c.changeDisk(diskChange{Action: diskSync, File: file})
		}
	case syscall.SYS_FSTAT:
		*(*syscall.Stat_t)(call.pointers[1]) = d.status(f.file)
	case syscall.SYS_CLOSE:
		delete(d.open, int32(descriptor))
	case syscall.SYS_FCNTL, syscall.SYS_FLOCK, syscall.SYS_FCHMOD, syscall.SYS_FCHOWN, syscall.SYS_FADVISE64, syscall.SYS_SYNC_FILE_RANGE:
	default:
		refuse("a node's disk does not support system call %d on %s (%v)", call.trap, f.path, callersHere())
	}
	return 0, 0
}

func (f *openFile) seek(offset int64, whence uintptr, size int64) (int64, syscall.Errno) {
	if whence > io.SeekEnd {
		return 0, syscall.EINVAL
	} else if offset += [...]int64{0, f.offset, size}[whence]; offset < 0 {
		return 0, syscall.EINVAL
	}
	f.offset = offset
	return offset, 0
}

func (c *Context) transfer(call *systemCall, f *openFile) (int64, syscall.Errno) {
	reads, moves := call.trap == syscall.SYS_READ || call.trap == syscall.SYS_PREAD64, call.trap == syscall.SYS_READ || call.trap == syscall.SYS_WRITE
	offset, count, mode := int64(call.words[3]), len(call.buffer()), f.flags&syscall.O_ACCMODE
	if moves {
		offset = f.offset
	}
	switch {
	case reads && mode == syscall.O_WRONLY || !reads && mode == syscall.O_RDONLY:
		return 0, syscall.EBADF
	case f.file == 0 || c.disk.isFolder(f.file):
		return 0, syscall.EISDIR
	case offset < 0:
		return 0, syscall.EINVAL
	case reads:
		count = copy(call.buffer(), tail(c.disk.inode(f.file).data, offset))
	case count > 0:
		if f.flags&syscall.O_APPEND != 0 {
			offset = c.disk.status(f.file).Size
		}
		requireSmallFile(offset + int64(count))
		data := append([]byte(nil), call.buffer()...)
		c.changeDisk(diskChange{Action: diskWrite, File: f.file, Offset: offset, Data: data, IsSynced: f.flags&syscall.O_DSYNC != 0})
	}
	if moves {
		f.offset = offset + int64(count)
	}
	return int64(count), 0
}

func (d *disk) list(f *openFile, out []byte) (size int64, err syscall.Errno) {
	if f.file != 0 && !d.isFolder(f.file) {
		return 0, syscall.ENOTDIR
	}
	if f.offset == 0 {
		f.offset, f.unlisted = 1, nil
		if f.file == 0 && f.path != ownTempDir {
			ofMachine, _ := os.ReadDir(f.path)
			f.unlisted = Map(ofMachine, os.DirEntry.Name)
		}
		if folder := f.file + d.roots[f.path]; folder != 0 {
			for name := range d.inode(folder).names {
				f.unlisted = append(f.unlisted, name)
			}
		}
		sort.Strings(f.unlisted)
	}
	for ; len(f.unlisted) > 0; f.unlisted = f.unlisted[1:] {
		const lengthAt, nameAt = 16, 19 // in a linux_dirent64, whose type stays unknown
		record := make([]byte, (nameAt+len(f.unlisted[0])+8)&^7)
		if record[0] = 1; len(record) > len(out[size:]) {
			break
		}
		binary.LittleEndian.PutUint16(record[lengthAt:], uint16(len(record)))
		copy(record[nameAt:], f.unlisted[0])
		size += int64(copy(out[size:], record))
	}
	return size, 0
}

// A mapping is a copy that each write updates.
func (d *disk) mapFile(call *systemCall, f *openFile) (int64, syscall.Errno) {
	if f.file == 0 || call.words[2]&syscall.PROT_WRITE != 0 {
		refuse("a node's disk cannot see writes to a mapping of %s; map it for reading only (%v)", f.path, callersHere())
	}
	address, _, err := syscall.RawSyscall6(syscall.SYS_MMAP, 0, call.words[1], syscall.PROT_READ|syscall.PROT_WRITE,
		syscall.MAP_SHARED|syscall.MAP_ANON|syscall.MAP_NORESERVE, ^uintptr(0), 0)
	if err != 0 {
		refuse("cannot map %s: %v; close it in the node's method Close", f.path, err)
	}
	file, view := d.inode(f.file), mapping{int64(call.words[5]), unsafe.Slice(*(**byte)(unsafe.Pointer(&address)), call.words[1])}
	copy(view.memory, tail(file.data, view.offset))
	file.mapped = append(file.mapped, view)
	return int64(address), 0
}

func (d *disk) unmap(address uintptr) syscall.Errno {
	for _, file := range d.inodes {
		for at, view := range file.mapped {
			if uintptr(unsafe.Pointer(&view.memory[0])) == address {
				file.mapped = append(file.mapped[:at], file.mapped[at+1:]...)
				break
			}
		}
	}
	return notOurs
}

// Of all that the node's later calls depend on.
func (d *disk) addTo(sum hasher) hasher {
	if d == nil || d.checksum == (hasher{}) {
		return sum
	}
	open := HashMemory(d.open)
	return sum.word(d.checksum.low).word(d.checksum.high).bytes(open[:])
}

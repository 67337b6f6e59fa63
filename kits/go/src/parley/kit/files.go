package kit

// Answers a node's system calls on paths from its own disk. It can also read the files of the machine, but not change them.

import (
	"path"
	"runtime"
	"strings"
	"syscall"
	"unsafe"
)

const (
	firstOwnDescriptor = 1 << 30 // which the kernel never gives
	workingFolder      = -100    // AT_FDCWD
	removesFolder      = 0x200   // AT_REMOVEDIR
	notOurs            = ^syscall.Errno(0)
)

var (
	// Also while it is viewed or closed, so that no clean-up reaches the machine.
	diskOwner *Context

	sysFstatat   = map[string]uintptr{"amd64": 262, "arm64": 79}[runtime.GOARCH]
	sysRenameat2 = map[string]uintptr{"amd64": 316, "arm64": 276}[runtime.GOARCH]
	sysCopyRange = map[string]uintptr{"amd64": 326, "arm64": 285}[runtime.GOARCH]
)

// Its pointers may point into a stack, so nothing keeps them.
type systemCall struct {
	trap     uintptr
	words    [6]uintptr
	pointers [6]unsafe.Pointer
}

func (s *systemCall) text(at int) string {
	size := 0
	for s.pointers[at] != nil && *(*byte)(unsafe.Add(s.pointers[at], size)) != 0 {
		size++
	}
	return string(unsafe.Slice((*byte)(s.pointers[at]), size))
}

func (s *systemCall) buffer() []byte { return unsafe.Slice((*byte)(s.pointers[1]), s.words[2]) }

// What passed through a socket or another process would escape the adversary. Netlink only describes the machine.
func (s *systemCall) refuseOutsideWorld() {
	switch s.trap {
	case syscall.SYS_BIND, syscall.SYS_CONNECT:
		if s.pointers[1] != nil && *(*uint16)(s.pointers[1]) != syscall.AF_NETLINK {
			refuse("Parley does not control sockets, which a step uses; let the library send through the Context")
		}
	case syscall.SYS_WAITID, syscall.SYS_WAIT4:
		refuse("Parley does not control other processes, for which a step waits")
	}
}

func onSystemCall(trap uintptr, words [6]uintptr, pointers [6]unsafe.Pointer) (uintptr, syscall.Errno, bool) {
	c, call := diskOwner, systemCall{trap, words, pointers}
	if step.node != nil {
		call.refuseOutsideWorld()
	}
	if c == nil || c.disk == nil {
		return 0, 0, false
	}
	diskOwner = nil // for the kit's own calls
	result, err := c.onPath(&call)
	if err == notOurs {
		result, err = c.onDescriptor(&call)
	}
	if diskOwner = c; err != 0 {
		return ^uintptr(0), err, err != notOurs
	}
	if trap == syscall.SYS_FSYNC || trap == syscall.SYS_FDATASYNC {
		schedulingPoint()
	}
	return uintptr(result), 0, true
}

// What a path leads to.
type target struct {
	entry           // Folder is 0 for a folder of the machine in which the node has made nothing
	path     string // clean
	file     uint64 // 0 unless the node has made it
	realMode uint32 // 0 unless it is the machine's
	err      syscall.Errno
}

func (t target) exists() bool { return t.file != 0 || t.realMode != 0 }

func (d *disk) find(name string) target {
	found := target{entry: entry{Name: path.Base(name)}, path: name}
	if above := path.Dir(name); above != name && found.Name != ".." {
		parent := d.find(above)
		if !parent.exists() {
			return target{err: syscall.ENOENT}
		} else if parent.realMode != syscall.S_IFDIR && !d.isFolder(parent.file) {
			return target{err: syscall.ENOTDIR}
		}
		if found.Folder = parent.file + d.roots[above]; found.Folder != 0 {
			found.file = d.inode(found.Folder).names[found.Name]
		}
		if found.file != 0 || parent.file != 0 {
			return found
		}
	}
	var status syscall.Stat_t
	if name == ownTempDir {
		found.realMode = syscall.S_IFDIR
	} else if path.Dir(name) != ownTempDir && syscall.Stat(name, &status) == nil {
		found.realMode = status.Mode & syscall.S_IFMT
	}
	return found
}

func (d *disk) isFolder(file uint64) bool { return file != 0 && d.inode(file).names != nil }

// Of the arguments from `at` on: a folder's descriptor and a path.
func (d *disk) target(call *systemCall, at int) target {
	name, base := call.text(at+1), int32(call.words[at])
	if name == "" {
		return target{err: syscall.ENOENT}
	} else if folder := d.open[base]; !path.IsAbs(name) && folder != nil {
		return d.find(path.Join(folder.path, name))
	} else if !path.IsAbs(name) && base != workingFolder {
		refuse("a node uses %s within a folder that was opened before its start", name)
	}
	return d.find(path.Clean(name))
}

func (c *Context) entryFor(t target) entry {
	if t.realMode != 0 && !step.isClosing {
		refuse("a node would change %s, which belongs to the machine; give it a path within os.TempDir()", t.path)
	}
	if t.Folder == 0 {
		t.Folder = c.changeDisk(diskChange{Action: diskRoot, To: entry{Name: path.Dir(t.path)}})
	}
	return t.entry
}

func (c *Context) onPath(call *systemCall) (int64, syscall.Errno) {
	switch call.trap {
	case syscall.SYS_TRUNCATE:
		if t := c.disk.find(path.Clean(call.text(0))); t.exists() {
			c.entryFor(t)
			return 0, c.resize(t.file, int64(call.words[1]))
		}
		return 0, syscall.ENOENT
	case syscall.SYS_SYNC:
		return int64(c.changeDisk(diskChange{Action: diskSync})), 0
	case syscall.SYS_SYMLINKAT, syscall.SYS_MKNODAT, syscall.SYS_CHDIR:
		refuse("a node's disk has no symbolic links, special files or working folder (%v)", callersHere())
	case syscall.SYS_OPENAT, syscall.SYS_MKDIRAT, syscall.SYS_UNLINKAT, syscall.SYS_RENAMEAT, sysRenameat2, syscall.SYS_LINKAT,
		sysFstatat, syscall.SYS_FCHMODAT, syscall.SYS_FCHOWNAT, syscall.SYS_UTIMENSAT, syscall.SYS_FACCESSAT:
		t := c.disk.target(call, 0)
		if t.err != 0 {
			return 0, t.err
		} else if call.trap == syscall.SYS_OPENAT {
			return c.openPath(t, int(call.words[2]))
		}
		return 0, c.onTarget(call, t)
	}
	return 0, notOurs
}

func (c *Context) onTarget(call *systemCall, t target) syscall.Errno {
	switch trap := call.trap; {
	case trap == syscall.SYS_MKDIRAT && t.exists():
		return syscall.EEXIST
	case trap == syscall.SYS_MKDIRAT:
		c.changeDisk(diskChange{Action: diskMkdir, To: c.entryFor(t)})
	case !t.exists():
		return syscall.ENOENT
	case trap == sysFstatat && t.file == 0 && t.realMode != syscall.S_IFDIR:
		var status syscall.Stat_t
		err, _ := syscall.Stat(t.path, &status).(syscall.Errno)
		*(*syscall.Stat_t)(call.pointers[2]) = status
		return err
	case trap == sysFstatat:
		*(*syscall.Stat_t)(call.pointers[2]) = c.disk.status(t.file)
	case trap == syscall.SYS_UNLINKAT:
		from := c.entryFor(t)
		if err := c.disk.whyIrremovable(t.file, call.words[2]&removesFolder != 0); err != 0 {
			return err
		}
		c.changeDisk(diskChange{Action: diskRemove, File: t.file, From: from})
	case trap == sysRenameat2 && call.words[4] != 0:
		return syscall.EINVAL
	case trap == syscall.SYS_RENAMEAT || trap == sysRenameat2 || trap == syscall.SYS_LINKAT:
		return c.giveName(t, c.disk.target(call, 2), trap == syscall.SYS_LINKAT)
	}
	return 0
}

func (d *disk) whyIrremovable(file uint64, asFolder bool) syscall.Errno {
	switch {
	case file == 0:
		return syscall.EROFS
	case asFolder && !d.isFolder(file):
		return syscall.ENOTDIR
	case !asFolder && d.isFolder(file):
		return syscall.EISDIR
	case len(d.inode(file).names) > 0:
		return syscall.ENOTEMPTY
	}
	return 0
}

func (c *Context) giveName(from, to target, keepsOld bool) syscall.Errno {
	change := diskChange{Action: diskRename, File: from.file, From: c.entryFor(from)}
	switch {
	case to.err != 0:
		return to.err
	case keepsOld && to.exists():
		return syscall.EEXIST
	case keepsOld && c.disk.isFolder(from.file):
		return syscall.EPERM
	case keepsOld:
		change.Action, change.From = diskLink, entry{}
	case from.file == to.file:
		return 0
	case strings.HasPrefix(to.path, from.path+"/"):
		return syscall.EINVAL
	case to.file != 0:
		if err := c.disk.whyIrremovable(to.file, c.disk.isFolder(from.file)); err != 0 {
			return err
		}
	}
	change.To = c.entryFor(to)
	c.changeDisk(change)
	return 0
}

func (c *Context) openPath(t target, flags int) (int64, syscall.Errno) {
	const exclusive = syscall.O_CREAT | syscall.O_EXCL
	writes := flags&(syscall.O_ACCMODE|syscall.O_TRUNC) != syscall.O_RDONLY
	isFolder := t.realMode == syscall.S_IFDIR || c.disk.isFolder(t.file)
	switch {
	case t.exists() && flags&exclusive == exclusive:
		return 0, syscall.EEXIST
	case !t.exists() && flags&syscall.O_CREAT == 0:
		return 0, syscall.ENOENT
	case isFolder && writes:
		return 0, syscall.EISDIR
	case !isFolder && flags&syscall.O_DIRECTORY != 0:
		return 0, syscall.ENOTDIR
	case isFolder:
	case t.realMode != 0 && (!writes || strings.HasPrefix(t.path, "/dev/") && !strings.HasPrefix(t.path, "/dev/shm/")):
		descriptor, failure := syscall.Open(t.path, flags, 0)
		err, _ := failure.(syscall.Errno)
		return int64(descriptor), err
	case t.file == 0:
		t.file = c.changeDisk(diskChange{Action: diskCreate, To: c.entryFor(t)})
	case flags&syscall.O_TRUNC != 0:
		c.resize(t.file, 0)
	}
	descriptor := int32(firstOwnDescriptor)
	for c.disk.open[descriptor] != nil {
		descriptor++
	}
	c.disk.open[descriptor] = &openFile{file: t.file, path: t.path, flags: flags}
	return int64(descriptor), 0
}

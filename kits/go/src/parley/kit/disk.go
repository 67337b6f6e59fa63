package kit

// A node's disk is the journal of its changes, which Parley keeps. A restart decides what a power cut has left of it, by
// the rules of docs/virtual-time.md.

const sectorBytes, pageBytes = 512, 4096

type diskAction uint8

const (
	diskRoot diskAction = iota // a folder of the machine gets a number
	diskCreate
	diskMkdir
	diskLink
	diskRemove
	diskRename
	diskWrite
	diskTruncate
	diskSync // of all if File is 0
	diskPowerCut
	diskStart
)

func (diskAction) Names() []string {
	return []string{"Root", "Create", "Mkdir", "Link", "Remove", "Rename", "Write", "Truncate", "Sync", "PowerCut", "Start"}
}

type entry struct {
	Folder uint64
	Name   string
}

type diskChange struct {
	Action   diskAction
	File     uint64
	From, To entry // the names that it frees and takes
	Offset   int64
	Data     []byte // of a power cut: its draws
	IsSynced bool
}

func (c *diskChange) isOfName() bool { return c.Action >= diskCreate && c.Action <= diskRename }
func (c *diskChange) isOfData() bool { return c.Action == diskWrite || c.Action == diskTruncate }

type inode struct {
	data   []byte
	names  map[string]uint64 // nil unless it is a folder
	label  string
	mapped []mapping
}

type mapping struct {
	offset int64
	memory []byte
}

type disk struct {
	inodes   []*inode // from 1
	roots    map[string]uint64
	open     map[int32]*openFile
	checksum hasher
}

func (d *disk) inode(number uint64) *inode { return d.inodes[number-1] }

func (d *disk) allocate(c diskChange) {
	if c.Action > diskMkdir {
		return
	}
	made := &inode{label: c.To.Name}
	if d.inodes = append(d.inodes, made); c.Action != diskCreate {
		made.names = map[string]uint64{}
	}
	if c.Action == diskRoot {
		d.roots[c.To.Name] = c.File
	}
}

func (d *disk) apply(c diskChange) {
	if c.From.Folder != 0 {
		delete(d.inode(c.From.Folder).names, c.From.Name)
	}
	if c.To.Folder != 0 {
		d.inode(c.To.Folder).names[c.To.Name] = c.File
	}
	if !c.isOfData() {
		return
	}
	file, end := d.inode(c.File), c.Offset+int64(len(c.Data))
	if size := int64(len(file.data)); end > size {
		file.data = append(file.data, make([]byte, end-size)...)
	} else if c.Action == diskTruncate {
		file.show(end, make([]byte, size-end))
		file.data = file.data[:end]
	}
	copy(file.data[c.Offset:], c.Data)
	file.show(c.Offset, c.Data)
}

func tail(data []byte, offset int64) []byte {
	if offset < 0 {
		return data
	} else if offset > int64(len(data)) {
		return nil
	}
	return data[offset:]
}

func (file *inode) show(offset int64, data []byte) {
	for _, view := range file.mapped {
		copy(tail(view.memory, offset-view.offset), tail(data, view.offset-offset))
	}
}

func (c *Context) journal(change diskChange) {
	encoded := Encode([]diskChange{change})
	c.act(itemPersist, 0, 0, encoded)
	c.disk.checksum = c.disk.checksum.bytes(encoded)
}

func (c *Context) changeDisk(change diskChange) (file uint64) {
	if change.Action <= diskMkdir {
		change.File = uint64(len(c.disk.inodes) + 1)
	}
	c.journal(change)
	c.disk.allocate(change)
	c.disk.apply(change)
	return change.File
}

func (c *Context) recoverDisk(journal []byte) {
	c.disk = &disk{roots: map[string]uint64{}, open: map[int32]*openFile{}}
	if len(journal) == 0 {
		return
	}
	c.disk.checksum = hasher{}.bytes(journal)
	var changes, unsynced []*diskChange
	all := load[[]diskChange](journal)
	for at := range all {
		change := &all[at]
		switch c.disk.allocate(*change); change.Action {
		case diskRoot:
		case diskStart:
			c.starts++
		case diskSync:
			unsynced = syncChanges(unsynced, change)
		case diskPowerCut:
			draws := reader{data: change.Data}
			changes, unsynced = c.disk.cutPower(changes, func(uint64) uint64 { return draws.number() }, false), nil
		default:
			if changes = append(changes, change); !change.IsSynced {
				unsynced = append(unsynced, change)
			} else {
				unsynced = syncChanges(unsynced, change)
			}
		}
	}
	if len(unsynced) > 0 && c.Choose(4) != 0 { // else only the process was killed
		cut := diskChange{Action: diskPowerCut}
		changes = c.disk.cutPower(changes, func(bound uint64) uint64 {
			drawn := c.Choose(bound)
			cut.Data = append(cut.Data, Encode(drawn)...)
			return drawn
		}, true)
		c.journal(cut)
	}
	for _, change := range changes {
		c.disk.apply(*change)
	}
}

// A synced write saves the file's size, and the writes that share a page with it.
func (c *diskChange) isSavedBy(sync *diskChange) bool {
	if file := sync.File; sync.Action == diskSync {
		return file == 0 || c.isOfData() && c.File == file || c.From.Folder == file || c.To.Folder == file
	}
	reaches := func(a, b *diskChange) bool { return a.Offset+int64(len(a.Data)) > b.Offset/pageBytes*pageBytes }
	return c.isOfData() && c.File == sync.File && (c.Action == diskTruncate || reaches(c, sync) && reaches(sync, c))
}

func syncChanges(unsynced []*diskChange, sync *diskChange) (left []*diskChange) {
	for _, c := range unsynced {
		if c.IsSynced = c.isSavedBy(sync); !c.IsSynced {
			left = append(left, c)
		}
	}
	return left
}

// Gives what remains, all of it synced. A draw of 0 loses nothing.
func (d *disk) cutPower(changes []*diskChange, draw func(bound uint64) uint64, isNew bool) (kept []*diskChange) {
	lose := func(c *diskChange, part string) {
		if isNew {
			explain("disk", "%s unsynced %s of %s", part, c.Action.Names()[c.Action], d.inode(c.File).label)
		}
	}
	d.keepNames(changes, draw)
	writes, prefixes, tears := map[uint64]uint64{}, map[uint64]uint64{}, map[uint64]bool{}
	for _, c := range changes {
		writes[c.File] += bit(c.isOfData() && !c.IsSynced)
	}
	for _, c := range changes {
		if count := writes[c.File]; count > 0 {
			writes[c.File], prefixes[c.File] = 0, count-draw(count+1)
			tears[c.File] = prefixes[c.File] > 0 && draw(3) == 2
		}
		if !c.IsSynced && (c.isOfName() || prefixes[c.File] == 0) {
			lose(c, "an")
			continue
		}
		prefixes[c.File] -= bit(!c.IsSynced)
		if c.IsSynced || c.Action != diskWrite || !tears[c.File] {
			c.IsSynced, kept = true, append(kept, c)
			continue
		}
		for offset, rest := c.Offset, c.Data; len(rest) > 0; {
			sector := rest[:len(rest)-len(tail(rest, sectorBytes-offset%sectorBytes))]
			if draw(2) == 0 {
				kept = append(kept, &diskChange{Action: diskWrite, File: c.File, Offset: offset, Data: sector, IsSynced: true})
			} else {
				lose(c, "a sector of an")
			}
			offset, rest = offset+int64(len(sector)), rest[len(sector):]
		}
	}
	return kept
}

// Changes of one name stay in order, and so do moves between folders with the changes of folders.
func (d *disk) keepNames(changes []*diskChange, draw func(bound uint64) uint64) {
	needed, needsFolders, needsMoves := map[entry]bool{}, false, false
	for at := len(changes) - 1; at >= 0; at-- {
		c := changes[at]
		if !c.isOfName() {
			continue
		}
		isOfFolder, isMove := d.inode(c.File).names != nil, c.Action == diskRename && c.From.Folder != c.To.Folder
		if c.IsSynced || needed[c.From] || needed[c.To] || isOfFolder && needsFolders || isMove && needsMoves || draw(2) == 0 {
			c.IsSynced, needed[c.From], needed[c.To], needed[entry{}] = true, true, true, false
			needsFolders, needsMoves = needsFolders || isMove, needsMoves || isOfFolder
		}
	}
}

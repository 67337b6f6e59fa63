package main

import (
	"bytes"
	"fmt"
	"io"
	"io/fs"
	"math/rand"
	"os"
	"path/filepath"
	"strings"
	"syscall"
)

// Each kind leaves out one sync, or the check for a torn record.
func voteInFile(n *node) {
	file, record := os.TempDir()+"/vote", bytes.Repeat([]byte{1}, 1024)
	does := func(kind string) bool { return n.Fixed || n.Kind != kind }
	if half, _ := os.ReadFile(file + ".new"); !does("torn") && len(half) == len(record) && !bytes.Equal(half, record) {
		panic("a torn record")
	}
	n.elect(func() bool {
		if saved, _ := os.ReadFile(file); len(saved) > 0 {
			return false
		}
		out, err := os.OpenFile(file+".new", os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
		if err != nil {
			return false
		}
		if must(out.Write(record)); does("unsynced_data") {
			must(0, out.Sync())
		}
		if must(0, os.Rename(file+".new", file)); does("unsynced_name") {
			must(0, must(os.Open(os.TempDir())).Sync())
		}
		return true
	})
}

// A write with O_DSYNC saves only its own pages.
func voteBeforeHeader(n *node) {
	file := os.TempDir() + "/vote"
	body, header := must(os.OpenFile(file, os.O_CREATE|os.O_RDWR, 0o600)), must(os.OpenFile(file, os.O_WRONLY|syscall.O_DSYNC, 0))
	must(0, must(os.Open(os.TempDir())).Sync())
	offset, isAsked := map[bool]int64{true: 4095, false: 4096}[n.Fixed], false
	n.elect(func() bool {
		if isAsked || bytes.Contains(must(os.ReadFile(file)), []byte("v")) {
			return false
		}
		isAsked = true
		must(body.WriteAt([]byte("v"), offset))
		must(header.WriteString("h"))
		return true
	})
}

func mapped(file *os.File) string {
	memory, err := syscall.Mmap(int(file.Fd()), 0, 4096, syscall.PROT_READ, syscall.MAP_SHARED)
	if err != nil {
		return err.Error()
	}
	defer syscall.Munmap(memory)
	must(file.WriteAt([]byte("mapped"), 2))
	return string(memory[:8])
}

// The results of random operations in a new folder.
func exerciseFiles() (results []string) {
	folder, draws := must(os.MkdirTemp("", "")), rand.New(rand.NewSource(1))
	defer os.RemoveAll(folder)
	name := func() string { return folder + []string{"/a", "/b", "/c", "/a/a", "/a/b", "/b/a"}[draws.Intn(6)] }
	note := func(values ...any) { results = append(results, strings.ReplaceAll(fmt.Sprint(values...), folder, "")) }
	file := must(os.Create(folder + "/c"))
	note(mapped(file))
	operations := []func(){
		func() { note(os.Mkdir(name(), 0o700)) },
		func() { note(os.Remove(name())) },
		func() { note(os.RemoveAll(name()) == nil) },
		func() { note(os.Rename(name(), name()) == nil) },
		func() { note(os.Link(name(), name()) == nil) },
		func() { note(os.Truncate(name(), draws.Int63n(9)) == nil) },
		func() { note(os.WriteFile(name(), []byte("whole"), 0o600)) },
		func() { note(os.ReadFile(name())) },
		func() { note(file.WriteString("more")) },
		func() { note(file.WriteAt([]byte("at"), draws.Int63n(20))) },
		func() { note(file.Seek(draws.Int63n(9)-3, draws.Intn(3))) },
		func() { note(io.ReadAll(file)) },
		func() { note(io.Copy(must(os.Create(folder+"/copy")), file)) },
		func() {
			opened, err := os.OpenFile(name(), os.O_RDWR|draws.Int()&(os.O_CREATE|os.O_APPEND|os.O_TRUNC|os.O_EXCL), 0o600)
			if note(err); err == nil {
				note(file.Close())
				file = opened
			}
		},
		func() {
			note(filepath.Walk(folder, func(path string, info fs.FileInfo, err error) error {
				note(path, info.IsDir() || info.Size() > 4)
				return err
			}))
		},
	}
	for len(results) < 1500 {
		operations[draws.Intn(len(operations))]()
	}
	return results
}

func init() {
	kinds["unsynced_data"], kinds["unsynced_name"], kinds["torn"] = voteInFile, voteInFile, voteInFile
	kinds["unsynced_page"] = voteBeforeHeader
	kinds["overwrites"] = func(*node) { must(0, os.WriteFile("shipped.json", must(os.ReadFile("shipped.json")), 0o600)) }
	if filepath.Base(os.Args[0]) != "kernel" {
		return
	}
	ofKernel := exerciseFiles()
	kinds["as_the_kernel"] = func(n *node) {
		for at, result := range exerciseFiles() {
			if result != ofKernel[at] {
				panic(fmt.Sprintf("result %d is %s, and not %s", at, result, ofKernel[at]))
			}
		}
		n.decide(0)
	}
}

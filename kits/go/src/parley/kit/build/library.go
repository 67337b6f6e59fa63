package main

// Chooses the packages under test, and stands between `go build` and the compiler to instrument them. An overlay cannot,
// since Go refuses one for a module that it has downloaded.

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
)

const (
	asTool       = "-parley-tool"
	instruments  = "-parley-instrument="
	libraryLines = `(?m)^//parley:library\b(.*)$`
)

// Their caches are shared by all nodes, and fill on first use. Only whole names count, since a raftlog is no logger.
var infrastructure = regexp.MustCompile(`^(golang\.org/x|go\.opentelemetry\.io|github\.com/(prometheus|grpc-ecosystem))/|` +
	`/(go-)?(protobuf|grpc|(btc|g|hc|k|s|zero)?log|logr|logrus|zap|metrics|msgpack|cbor|json)(/v\d+)?$`)

// The hook parleyAfter needs them.
var lacksGenerics = regexp.MustCompile(`^-lang=go1(\.(\d|1[0-7]))?$`)

type listedPackage struct {
	ImportPath, Dir  string
	Standard         bool
	Module           *struct{ Path string }
	Imports, GoFiles []string
}

func (p listedPackage) module() string {
	if p.Module != nil {
		return p.Module.Path
	}
	return regexp.MustCompile(`^[^/]*(/[^/]*){0,2}`).FindString(p.ImportPath)
}

// The main package comes last.
func listPackages(arguments []string) (all []listedPackage, err error) {
	words := []string{"list", "-deps", "-json=ImportPath,Dir,Standard,Module,Imports,GoFiles"}
	for at, word := range arguments {
		if word != "-o" && !strings.HasPrefix(word, "-o=") && (at == 0 || arguments[at-1] != "-o") {
			words = append(words, word)
		}
	}
	command := exec.Command("go", words...)
	command.Stderr = os.Stderr
	text, err := command.Output()
	for in := json.NewDecoder(bytes.NewReader(text)); err == nil && in.More(); {
		var one listedPackage
		if err = in.Decode(&one); !one.Standard && !isWithin(one.ImportPath, "parley/kit") {
			all = append(all, one)
		}
	}
	if err == nil && len(all) == 0 {
		err = fmt.Errorf("expected a main package")
	}
	return all, err
}

func isWithin(path, root string) bool { return strings.HasPrefix(path+"/", root+"/") }

// What the adapter's //parley:library lines name, or else the modules that it imports.
func libraryRoots(all []listedPackage) (roots []string) {
	adapter, isDeclared := all[len(all)-1], false
	for _, file := range adapter.GoFiles {
		text, _ := os.ReadFile(filepath.Join(adapter.Dir, file))
		for _, line := range regexp.MustCompile(libraryLines).FindAllStringSubmatch(string(text), -1) {
			roots, isDeclared = append(roots, strings.Fields(line[1])...), true
		}
	}
	for _, one := range all {
		for _, imported := range adapter.Imports {
			if !isDeclared && imported == one.ImportPath && !infrastructure.MatchString(one.module()) {
				roots = append(roots, one.module())
			}
		}
	}
	return append(roots, adapter.ImportPath)
}

// Marks each package under test with a flag for the compiler, which also keeps Go's cache right.
func instrumentingFlags(arguments []string) ([]string, error) {
	all, err := listPackages(arguments)
	if err != nil {
		return nil, err
	}
	self, err := os.Executable()
	flags, mark := []string{"-toolexec='" + self + "' " + asTool}, fmt.Sprintf("%s%.8x", instruments, sha256.Sum256(instrumenterSource))
	for _, root := range libraryRoots(all) {
		before := len(flags)
		for _, one := range all {
			if isWithin(one.ImportPath, root) {
				flags = append(flags, "-gcflags="+one.ImportPath+"="+mark)
			}
		}
		if len(flags) == before {
			return nil, fmt.Errorf("//parley:library names %s, which the program does not import", root)
		}
	}
	return flags, err
}

// Of several options -gcflags for a package, Go takes only the last. So ours follow the user's, and repeat them.
func withFlags(arguments, ours []string) []string {
	end, theirs := 0, ""
	for at, word := range arguments {
		if strings.HasPrefix(word, "-gcflags=") || at > 0 && arguments[at-1] == "-gcflags" {
			end, theirs = at+1, " "+regexp.MustCompile(`^(-gcflags=)?([^-][^=]*=)?`).ReplaceAllString(word, "")
		}
	}
	all := append([]string{}, arguments[:end]...)
	for _, flag := range ours {
		if strings.HasPrefix(flag, "-gcflags=") {
			flag += theirs
		}
		all = append(all, flag)
	}
	return append(all, arguments[end:]...)
}

func runTool(words []string) error {
	path, err := exec.LookPath(words[0])
	if err != nil {
		return err
	}
	var kept, files []string
	options, isMarked := map[string]string{}, false
	for at, word := range words {
		isMarked = isMarked || strings.HasPrefix(word, instruments)
		if at > 0 {
			options[words[at-1]] = word
		}
		if isMarked && strings.HasSuffix(word, ".go") && words[at-1] != "-p" && words[at-1] != "-trimpath" {
			files = append(files, word)
		} else if !strings.HasPrefix(word, instruments) {
			kept = append(kept, word)
		}
	}
	if isMarked {
		for at, word := range kept {
			kept[at] = lacksGenerics.ReplaceAllString(word, "-lang=go1.18")
		}
		if files, err = instrument(options["-p"], files, filepath.Dir(options["-o"])); err != nil {
			return err
		}
	}
	return syscall.Exec(path, append(kept, files...), os.Environ())
}

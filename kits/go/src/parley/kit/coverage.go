package kit

// Which blocks of the packages under test a step has run. kit/build has given each a byte.

import (
	"encoding/json"
	"os"
	"path/filepath"
	"sort"
	"strings"
	_ "unsafe" // for linkname
)

type testedPackage struct {
	path      string
	ran       []byte
	functions string
}

// A library may be initialised before the kit, so this has no initial value.
var testedPackages []testedPackage

//go:linkname registerPackage
func registerPackage(path string, ran []byte, functions string) {
	if path != "main" || len(testedPackages) == 0 { // an adapter counts only if it is all there is
		testedPackages = append(testedPackages, testedPackage{path, ran, functions})
	}
}

// Packages below another are left out.
func describeTested() string {
	var paths, roots []string
	for _, tested := range testedPackages {
		paths = append(paths, tested.path)
	}
	sort.Strings(paths)
	for _, path := range paths {
		if len(roots) == 0 || !strings.HasPrefix(path, roots[len(roots)-1]+"/") {
			roots = append(roots, path)
		}
	}
	return "goroutines are preempted only in the adapter and in [" + strings.Join(roots, " ") + "]"
}

func declareFunctions(schema object) {
	type function struct {
		File  string   `json:"file"`
		Name  string   `json:"name"`
		Lines [2]int   `json:"lines"`
		Sites [][2]int `json:"sites"`
	}
	all, firstSite, folder := []function{}, 0, ""
	for _, tested := range testedPackages {
		var functions []function
		_ = json.Unmarshal([]byte(tested.functions), &functions)
		for _, one := range functions {
			for at := range one.Sites {
				one.Sites[at][0] += firstSite
			}
			if folder == "" {
				folder = one.File
			}
			for folder != "/" && !strings.HasPrefix(one.File, folder+"/") {
				folder = filepath.Dir(folder)
			}
		}
		all, firstSite = append(all, functions...), firstSite+len(tested.ran)
	}
	for at := range all {
		all[at].File, _ = filepath.Rel(folder, all[at].File)
	}
	if _, err := os.Stat(folder); err == nil {
		schema["sources"] = folder
	}
	schema["functions"] = all
}

func forgetCoverage() {
	for _, tested := range testedPackages {
		for at := range tested.ran {
			tested.ran[at] = 0
		}
	}
}

var ranInStep []byte

func reportCoverage() {
	ranInStep = ranInStep[:0]
	for _, tested := range testedPackages {
		ranInStep = append(ranInStep, tested.ran...)
	}
	reply.add(itemRan, 0, 0, ranInStep)
}

package main

// Adds to a package's source a mark in each block, for coverage, and a scheduling point before each synchronisation.
// Every statement stays on its line.

import (
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"sort"
	"strings"
)

// A library cannot import the kit.
const hooks = `package %s
import _ "unsafe"
var parleyRan [%d]byte
func init() { parleyRegister(%q, parleyRan[:], %q) }
//go:linkname parleyRegister parley/kit.registerPackage
func parleyRegister(string, []byte, string)
//go:linkname parleyPoint parley/kit.schedulingPoint
func parleyPoint()
//go:linkname parleyRange parley/kit.beginRange
func parleyRange(uint64)
`

var (
	generated    = regexp.MustCompile(`(?m)^// Code generated .*DO NOT EDIT`)
	synchronises = regexp.MustCompile(`^((Try)?R?Lock|Wait|Signal|Load|LoadOrStore|Store|Swap|CompareAndSwap|Add)$`)
)

type function struct {
	File  string
	Name  string
	Lines [2]int
	Sites [][2]int // each with one of its lines
}

type instrumenter struct {
	places     *token.FileSet
	globals    map[string]bool
	functions  []function
	sites      int
	insertions map[int]string // into the current file, by offset
	current    function
	ranges     int
}

// Writes the files that take the place of these into a folder.
func instrument(path string, files []string, folder string) ([]string, error) {
	in := instrumenter{places: token.NewFileSet(), globals: map[string]bool{}}
	trees, texts := make([]*ast.File, len(files)), make([][]byte, len(files))
	for at, file := range files {
		whole, _ := filepath.Abs(file)
		texts[at], _ = os.ReadFile(file)
		tree, err := parser.ParseFile(in.places, whole, texts[at], 0)
		if err != nil {
			return files, nil // the compiler says why
		}
		trees[at] = tree
		for name, object := range tree.Scope.Objects {
			in.globals[name] = object.Kind == ast.Var
		}
	}
	for at, tree := range trees {
		if !generated.Match(texts[at]) && !strings.HasPrefix(filepath.Base(files[at]), "_cgo") {
			files[at] = filepath.Join(folder, fmt.Sprintf("parley_%d.go", at))
			if err := os.WriteFile(files[at], in.rewrite(tree, texts[at]), 0o600); err != nil {
				return nil, err
			}
		}
	}
	listed, _ := json.Marshal(in.functions)
	added := filepath.Join(folder, "parley_hooks.go")
	return append(files, added), os.WriteFile(added, fmt.Appendf(nil, hooks, trees[0].Name, in.sites, path, listed), 0o600)
}

func (in *instrumenter) at(place token.Pos) token.Position {
	return in.places.PositionFor(place, false)
}

func (in *instrumenter) insert(place token.Pos, text string) {
	in.insertions[in.at(place).Offset] += text + ";"
}

func (in *instrumenter) rewrite(tree *ast.File, text []byte) []byte {
	file := in.at(tree.Pos()).Filename
	in.insertions = map[int]string{}
	for _, declaration := range tree.Decls {
		in.current, in.ranges = function{File: file, Lines: [2]int{in.at(declaration.Pos()).Line, in.at(declaration.End()).Line}}, 0
		if named, isFunction := declaration.(*ast.FuncDecl); isFunction {
			in.current.Name = named.Name.Name
		}
		ast.Inspect(declaration, in.visit)
		if name := in.current.Name; name != "" && name != "main" && name != "init" && len(in.current.Sites) > 0 {
			in.functions = append(in.functions, in.current)
		}
	}
	offsets := []int{len(text)}
	for offset := range in.insertions {
		offsets = append(offsets, offset)
	}
	sort.Ints(offsets)
	out, from := []byte("//line "+file+":1\n"), len(text)-len(strings.TrimPrefix(string(text), "\ufeff"))
	for _, offset := range offsets {
		out, from = append(append(out, text[from:offset]...), in.insertions[offset]...), offset
	}
	return out
}

func (in *instrumenter) visit(node ast.Node) bool {
	switch node := node.(type) {
	case *ast.BlockStmt:
		in.addStatements(node.List)
	case *ast.CaseClause:
		in.addStatements(node.Body)
	case *ast.CommClause:
		in.addStatements(node.Body)
	case *ast.GoStmt:
		if literal, isLiteral := node.Call.Fun.(*ast.FuncLit); isLiteral {
			in.insert(literal.Body.Lbrace+1, "parleyPoint()")
		}
	case *ast.ForStmt:
		if in.isPoint(node) {
			in.insert(node.Body.Lbrace+1, "parleyPoint()")
		}
	}
	return true
}

func (in *instrumenter) addStatements(list []ast.Stmt) {
	beginsBlock := true
	for _, statement := range list {
		endsBlock := false
		switch statement.(type) {
		case *ast.CaseClause, *ast.CommClause:
			return
		case *ast.RangeStmt:
			in.ranges, endsBlock = in.ranges+1, true
			in.insert(statement.Pos(), fmt.Sprintf("parleyRange(%d)", len(in.current.Name)<<8+in.ranges))
		case *ast.IfStmt, *ast.ForStmt, *ast.SwitchStmt, *ast.TypeSwitchStmt, *ast.SelectStmt, *ast.LabeledStmt, *ast.BlockStmt:
			endsBlock = true
		}
		if beginsBlock {
			in.insert(statement.Pos(), fmt.Sprintf("parleyRan[%d]=1", in.sites))
			in.sites++
		}
		in.current.Sites = append(in.current.Sites, [2]int{in.sites - 1, in.at(statement.Pos()).Line})
		if beginsBlock = endsBlock; in.isPoint(statement) {
			in.insert(statement.Pos(), "parleyPoint()")
			beginsBlock = true // the rest may run in a later step
		}
	}
}

// Whether the statement itself seems to synchronise. A point too many does no harm, since Go may preempt anywhere.
func (in *instrumenter) isPoint(statement ast.Stmt) (isFound bool) {
	ast.Inspect(statement, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.BlockStmt, *ast.DeferStmt, *ast.GoStmt:
			return false
		case *ast.SelectStmt, *ast.SendStmt:
			isFound = true
		case *ast.UnaryExpr:
			isFound = isFound || node.Op == token.ARROW
		case *ast.CallExpr:
			method, isMethod := node.Fun.(*ast.SelectorExpr)
			if root := rootOf(node.Fun); (root == "atomic" || root == "close") && len(node.Args) > 0 {
				isFound = isFound || !in.globals[rootOf(node.Args[0])]
			} else if isMethod && !in.globals[root] { // a global cache would lock more often on its first use
				isFound = isFound || synchronises.MatchString(method.Sel.Name)
			}
		}
		return true
	})
	return isFound
}

func rootOf(expression ast.Expr) (name string) {
	ast.Inspect(expression, func(node ast.Node) bool {
		if word, isWord := node.(*ast.Ident); isWord && name == "" {
			name = word.Name
		}
		return name == ""
	})
	return name
}

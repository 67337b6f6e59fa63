package main

// Adds to a package's source a mark in each block, for coverage, and a scheduling point before each synchronisation and
// after each unlock. Every statement stays on its line.

import (
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"hash/crc32"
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
func parleyAfter[T interface{}](loaded T) T { parleyPoint(); return loaded }
`

var (
	generated    = regexp.MustCompile(`(?m)^// Code generated .*DO NOT EDIT`)
	synchronises = regexp.MustCompile(`^((Try)?R?Lock|Wait|Signal|Load|LoadOrStore|Store|Swap|CompareAndSwap|CAS|Add|And|Or|(LoadAnd|CompareAnd)?Delete)$`)
)

type function struct {
	File  string
	Name  string
	Lines [2]int
	Sites [][2]int // each with one of its lines
}

type instrumenter struct {
	places     *token.FileSet
	globals    map[string]*ast.Object
	functions  []function
	sites      int
	insertions map[int]string // into the current file, by offset
	current    function
	ranges     int
}

// Writes the files that take the place of these into a folder.
func instrument(path string, files []string, folder string) ([]string, error) {
	in := instrumenter{places: token.NewFileSet(), globals: map[string]*ast.Object{}}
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
			in.globals[name] = object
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
		if in.synchronisations(node) > 0 {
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
			in.insert(statement.Pos(), fmt.Sprintf("parleyRange(%d)", int(crc32.ChecksumIEEE([]byte(in.current.Name)))<<8+in.ranges))
		case *ast.IfStmt, *ast.ForStmt, *ast.SwitchStmt, *ast.TypeSwitchStmt, *ast.SelectStmt, *ast.LabeledStmt, *ast.BlockStmt:
			endsBlock = true
		}
		if beginsBlock {
			in.insert(statement.Pos(), fmt.Sprintf("parleyRan[%d]=1", in.sites))
			in.sites++
		}
		in.current.Sites = append(in.current.Sites, [2]int{in.sites - 1, in.at(statement.Pos()).Line})
		count := in.synchronisations(statement)
		if beginsBlock = endsBlock; count > 0 {
			in.insert(statement.Pos(), "parleyPoint()")
			beginsBlock = true // the rest may run in a later step
		}
		if count > 1 {
			in.splitAtLoads(statement)
		}
		// What follows an unlock may be an effect, or a use of what the lock has guarded.
		if call, isCall := statement.(*ast.ExprStmt); isCall && in.unlocks(call.X) {
			in.insert(statement.End(), ";parleyPoint()")
			beginsBlock = true
		} else if deferred, isDeferred := statement.(*ast.DeferStmt); isDeferred && in.unlocks(deferred.Call) {
			in.insert(statement.Pos(), "defer parleyPoint()")
		}
	}
}

func (in *instrumenter) unlocks(expression ast.Expr) bool {
	call, isCall := expression.(*ast.CallExpr)
	if !isCall {
		return false
	}
	method, isMethod := call.Fun.(*ast.SelectorExpr)
	return isMethod && !in.isGlobal(method) && (method.Sel.Name == "Unlock" || method.Sel.Name == "RUnlock")
}

// Visits what the statement itself evaluates.
func inspectOwn(statement ast.Stmt, visit func(ast.Node)) {
	ast.Inspect(statement, func(node ast.Node) bool {
		switch node.(type) {
		case *ast.BlockStmt, *ast.DeferStmt, *ast.GoStmt:
			return false
		}
		visit(node)
		return true
	})
}

func (in *instrumenter) synchronisations(statement ast.Stmt) (count int) {
	inspectOwn(statement, func(node ast.Node) {
		if in.isPoint(node) {
			count++
		}
	})
	return count
}

func (in *instrumenter) synchronisesBy(node ast.Node, prefix string) bool {
	call, isCall := node.(*ast.CallExpr)
	if !isCall || !in.isPoint(call) {
		return false
	}
	method, isMethod := call.Fun.(*ast.SelectorExpr)
	return isMethod && strings.HasPrefix(method.Sel.Name, prefix)
}

// Adds a point within x.Store(x.Load() + 1) or x.Store(next(x.Load())). Only an operand and what is stored are known to
// have a single value.
func (in *instrumenter) splitAtLoads(statement ast.Stmt) {
	follow := func(value ast.Expr) {
		in.insertions[in.at(value.Pos()).Offset] += "parleyAfter("
		in.insertions[in.at(value.End()).Offset] += ")"
	}
	split := func(operand ast.Expr) {
		if in.synchronisesBy(operand, "Load") {
			follow(operand)
		}
	}
	inspectOwn(statement, func(node ast.Node) {
		switch node := node.(type) {
		case *ast.UnaryExpr:
			split(node.X)
		case *ast.BinaryExpr:
			split(node.X)
			split(node.Y)
		case *ast.CallExpr:
			if !in.synchronisesBy(node, "Store") || len(node.Args) == 0 {
				return
			}
			stored, isCall := node.Args[len(node.Args)-1].(*ast.CallExpr)
			if isCall && in.synchronisations(&ast.ExprStmt{X: stored}) > 0 {
				follow(stored)
			}
		}
	})
}

// Whether it seems to synchronise. A point too many does no harm, since Go may preempt anywhere.
func (in *instrumenter) isPoint(node ast.Node) bool {
	switch node := node.(type) {
	case *ast.SelectStmt, *ast.SendStmt:
		return true
	case *ast.UnaryExpr:
		return node.Op == token.ARROW
	case *ast.CallExpr:
		if root := rootOf(node.Fun).Name; (root == "atomic" || root == "close") && len(node.Args) > 0 {
			return !in.isGlobal(node.Args[0])
		}
		method, isMethod := node.Fun.(*ast.SelectorExpr)
		return isMethod && !in.isGlobal(method) && synchronises.MatchString(method.Sel.Name)
	}
	return false
}

// A global cache would lock more often on its first use. The parser resolves only the names of the same file.
func (in *instrumenter) isGlobal(expression ast.Expr) bool {
	root := rootOf(expression)
	global := in.globals[root.Name]
	return global != nil && global.Kind == ast.Var && (root.Obj == nil || root.Obj == global)
}

func rootOf(expression ast.Expr) (root ast.Ident) {
	ast.Inspect(expression, func(node ast.Node) bool {
		if word, isWord := node.(*ast.Ident); isWord && root.Name == "" {
			root = *word
		}
		return root.Name == ""
	})
	return root
}

//go:build linux || darwin

// This folder builds a program with its adapter, for `paxcheck drive --program`. An overlay adds
// the adapter to its package, and puts simulated sockets into Go's library. No file changes.
//
// paxcheck compiles these files with the cluster starter's repeatable/main.go, and runs the verb
// "program". Each line of its standard output is a warning.

package main

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/version"
	"hash/crc32"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"
)

const oldestVersion = "go1.26"

const cgoAdvice = `Build the program with cgo, and test its executable: see docs/guides/programs.md#a-native-program. ` +
	`Or use a package in pure Go. For go-sqlite3, import modernc.org/sqlite instead, ` +
	`open the driver "sqlite", and run go mod tidy.`

// notAdapters begins the output if the adapter is not at fault, as src/cli/drive/program/go.ts knows.
const notAdapters = "program: "

func init() { verbs["program"] = runProgram }

// programBuild collects the overlay for one program. Its paths are absolute, and have no links.
type programBuild struct {
	layer, host, project, adapter, scratch, executable string
	vets                                               bool

	tools       toolchain
	folder      string            // the adapter's
	texts       map[string]string // of the overlay's files, by path
	environment []string
}

func runProgram(arguments []string) (err error) {
	b := &programBuild{}
	flags := flag.NewFlagSet("program", flag.ExitOnError)
	flags.StringVar(&b.layer, "layer", "", "the folder with paxcheck and std")
	flags.StringVar(&b.host, "host", "", "the cluster starter's host.go")
	flags.StringVar(&b.project, "project", "", "the nodes' working folder, which holds the adapter's")
	flags.StringVar(&b.adapter, "adapter", "", "the adapter's file")
	flags.StringVar(&b.scratch, "scratch", "", "a folder that the caller removes")
	flags.StringVar(&b.executable, "o", "", "the file to write")
	flags.BoolVar(&b.vets, "vet", false, "also run go vet on the layer")
	_ = flags.Parse(arguments)
	if b.tools, _, err = findToolchain(); err != nil {
		return err
	}
	if release, _, _ := strings.Cut(b.tools.GOVERSION, " "); version.IsValid(release) && version.Compare(release, oldestVersion) < 0 {
		return fmt.Errorf("Testing a program needs %s or later, but this is %s. Install a newer Go, or set GOTOOLCHAIN=%[1]s.0.", oldestVersion, release)
	}
	b.folder = filepath.Dir(b.adapter)
	return b.build()
}

func (b *programBuild) build() (err error) {
	if b.texts, err = b.tools.editedFiles(slices.Concat(edits, programEdits)); err == nil {
		err = errors.Join(b.tools.addPrologues(b.texts), b.tools.addCallNames(b.texts))
	}
	if err != nil {
		return fmt.Errorf("Cannot simulate sockets, because %w. Set GOTOOLCHAIN=%s.0, or update paxcheck.", err, testedVersions[0])
	}
	if err := errors.Join(b.addLayer(), b.locateImports()); err != nil {
		return err
	}
	program, err := b.describePackage()
	if err != nil {
		return err
	}
	if err := b.addAdapter(program.Name); err != nil {
		return err
	}
	if err := b.refuseSeveralMains(program.GoFiles); err != nil {
		return err
	}
	b.replaceEmptyLoops(program.GoFiles)
	target := "."
	if program.Name != "main" {
		target = b.addMain(program.ImportPath)
	}
	overlay, err := b.writeOverlay()
	if err != nil {
		return err
	}
	// Go caches the executable of "go run", whereas "go build" would link it for each test.
	output, err := b.goCommand("run", "-overlay", overlay, "-buildvcs=false", "-ldflags=-s -w", "-exec=cp", target, b.executable).CombinedOutput()
	if err != nil {
		return errors.New(b.withRealPaths(string(output)))
	}
	if b.vets {
		return b.vetLayer()
	}
	return nil
}

// vetLayer moves the package to a folder of the library that exists, because go vet enters it.
func (b *programBuild) vetLayer() error {
	const folderWithoutPackage = "container"
	library := filepath.Join(b.tools.GOROOT, "src")
	for _, path := range slices.Collect(maps.Keys(b.texts)) {
		if filepath.Dir(path) == filepath.Join(library, "paxcheck") {
			b.texts[filepath.Join(library, folderWithoutPackage, filepath.Base(path))] = b.texts[path]
		}
	}
	overlay, err := b.writeOverlay()
	if err != nil {
		return err
	}
	// Some hooks return before the library's own code, and the runtime needs its pointer arithmetic.
	vet := b.goCommand("vet", "-overlay", overlay, "-unreachable=false", "-unsafeptr=false",
		folderWithoutPackage, "net", "os", "os/signal", "runtime", "syscall", "time")
	if output, err := vet.CombinedOutput(); err != nil {
		return errors.New(b.withRealPaths(string(output)))
	}
	return nil
}

func (b *programBuild) goCommand(arguments ...string) *exec.Cmd {
	command := exec.Command(filepath.Join(b.tools.GOROOT, "bin", "go"), arguments...)
	command.Dir = b.folder
	command.Env = slices.Concat(os.Environ(), b.environment,
		[]string{"PWD=" + b.folder, "GOROOT=" + b.tools.GOROOT, "GOTMPDIR=" + b.scratch, "GOTOOLCHAIN=local", "CGO_ENABLED=0"})
	return command
}

var (
	buildConstraint = regexp.MustCompile(`(?m)^//go:build .*$`)
	packageClause   = regexp.MustCompile(`(?m)^package \w+`)
)

// add puts a file into another package, on the same lines.
func (b *programBuild) add(source, target, packageName string) error {
	content, err := os.ReadFile(source)
	if err != nil {
		return err
	}
	text := buildConstraint.ReplaceAllString(string(content), "")
	if clause := packageClause.FindStringIndex(text); clause != nil {
		text = text[:clause[0]] + "package " + packageName + text[clause[1]:]
	}
	b.texts[target] = text
	return nil
}

// addLayer makes the host and the layer a package of Go's library, which any module can import.
func (b *programBuild) addLayer() error {
	library := filepath.Join(b.tools.GOROOT, "src")
	entries, err := os.ReadDir(library)
	roots := []string{"paxcheck"}
	for _, entry := range entries {
		if entry.IsDir() && entry.Name() != "cmd" {
			roots = append(roots, entry.Name())
		}
	}
	b.texts[filepath.Join(library, "runtime", "hosted_roots.go")] = fmt.Sprintf("package runtime\nvar standardRoots = %#v\n", roots)
	b.texts[filepath.Join(library, "paxcheck", "folders.go")] = fmt.Sprintf(
		"package paxcheck\nconst libraryFolder, moduleCacheFolder, adapterFile, cgoAdvice = %q, %q, %q, %q\nvar sourceFolders = %#v\n",
		library+"/", b.tools.GOMODCACHE+"/", b.adapter, cgoAdvice, []string{b.folder, b.project})
	return errors.Join(err,
		b.add(b.host, filepath.Join(library, "paxcheck", "host.go"), "paxcheck"),
		b.addTree(filepath.Join(b.layer, "paxcheck"), filepath.Join(library, "paxcheck")),
		b.addTree(filepath.Join(b.layer, "std"), library))
}

func (b *programBuild) addTree(source, target string) error {
	return filepath.WalkDir(source, func(path string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".go" {
			return err
		}
		added := target + strings.TrimPrefix(path, source)
		return b.add(path, added, filepath.Base(filepath.Dir(added)))
	})
}

type goPackage struct {
	Name, ImportPath  string
	Standard          bool
	GoFiles, CgoFiles []string
	Module            *struct{ Main bool }
	Error             *struct{ Err string }
}

// describePackage refuses C in the program itself. A dependency may have a version without it.
func (b *programBuild) describePackage() (program goPackage, err error) {
	command := b.goCommand("list", "-e", "-deps", "-json=Name,ImportPath,Standard,GoFiles,CgoFiles,Module,Error", ".")
	command.Env, command.Stderr = append(command.Env, "CGO_ENABLED=1"), os.Stderr
	output, err := command.Output()
	if err != nil {
		return program, fmt.Errorf("Cannot read the package in %s: %w", b.folder, err)
	}
	for decoder := json.NewDecoder(strings.NewReader(string(output))); decoder.More(); {
		program = goPackage{} // It is listed last.
		if err := decoder.Decode(&program); err != nil {
			return program, err
		}
		if len(program.CgoFiles) > 0 && !program.Standard {
			advice := fmt.Sprintf("%s uses cgo, and the host cannot control C code", program.ImportPath)
			if program.Module == nil || program.Module.Main {
				return program, errors.New(notAdapters + advice + ". Replace that part with Go for the test.")
			}
			fmt.Printf("%s, so it is built without. If it then fails: %s\n", advice, cgoAdvice)
		}
	}
	if program.Name == "" && program.Error != nil {
		return program, fmt.Errorf("%s. Put the adapter into the folder of the package that starts a node.", program.Error.Err)
	}
	return program, nil
}

const adapterEntry = `package %s

import (
	_ "paxcheck"
	_ "unsafe"
)

//go:linkname paxcheckEntry paxcheck.runAdapter
func paxcheckEntry() { paxcheckMain() }
`

func (b *programBuild) addAdapter(packageName string) error {
	adapter, positions := b.adapter, token.NewFileSet()
	file, err := parser.ParseFile(positions, adapter, nil, 0)
	if err != nil {
		return err
	}
	if file.Scope.Lookup("paxcheckMain") == nil {
		return fmt.Errorf("%s has no function paxcheckMain. Add one that calls paxcheck.ServeProgram.", adapter)
	}
	b.texts[adapter] = "package " + packageName // It may lack the constraint that hides it.
	for _, declaration := range file.Decls {
		if group, isGroup := declaration.(*ast.GenDecl); isGroup && group.Tok == token.VAR {
			return fmt.Errorf("%v: paxcheckMain runs before package variables are set, so declare this one inside it.",
				positions.Position(group.Pos()))
		}
	}
	target := filepath.Join(b.folder, "paxcheck_adapter.go")
	if err := b.add(adapter, target, packageName); err != nil {
		return err
	}
	// The constraint lets the adapter use today's Go in an old module.
	b.texts[target] = fmt.Sprintf("//go:build go1.25\n\n//line %s:1\n%s", adapter, b.texts[target])
	b.texts[filepath.Join(b.folder, "paxcheck_entry.go")] = fmt.Sprintf(adapterEntry, packageName)
	return nil
}

// refuseSeveralMains explains a folder whose programs are each started with "go run FILE".
func (b *programBuild) refuseSeveralMains(names []string) error {
	mains := slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(b.folder, name), nil, 0)
		return err != nil || file.Scope.Lookup("main") == nil
	})
	if len(mains) < 2 {
		return nil
	}
	return fmt.Errorf("%sIts folder holds several programs, with a function main in each of %s.\n"+
		"Begin each file that a node does not need with the line \"//go:build ignore\". \"go run FILE\" still runs such a file.",
		notAdapters, strings.Join(mains, ", "))
}

// replaceEmptyLoops turns `for {}`, which keeps many a main from returning, into `select {}`.
func (b *programBuild) replaceEmptyLoops(names []string) {
	for _, name := range names {
		path, positions := filepath.Join(b.folder, name), token.NewFileSet()
		content, _ := os.ReadFile(path)
		file, err := parser.ParseFile(positions, path, content, 0)
		if err != nil {
			continue // The build will say why.
		}
		for _, node := range slices.Backward(slices.Collect(ast.Preorder(file))) {
			loop, isLoop := node.(*ast.ForStmt)
			if isLoop && loop.Init == nil && loop.Cond == nil && loop.Post == nil && len(loop.Body.List) == 0 {
				start, end := positions.Position(loop.For).Offset, positions.Position(loop.Body.Lbrace).Offset
				content = slices.Replace(content, start, end, []byte("select ")...)
				b.texts[path] = string(content)
			}
		}
	}
}

const libraryMain = `package main

import (
	"runtime"
	_ %q
)

func main() { runtime.Hosted.Limit("has no function main. Set Start in the adapter.") }
`

// addMain returns the package that turns a library into a program.
func (b *programBuild) addMain(importPath string) string {
	if strings.HasPrefix(importPath, "_/") {
		importPath = ".." // The folder is in no module, and not on GOPATH.
	}
	b.texts[filepath.Join(b.folder, "paxcheck_main", "main.go")] = fmt.Sprintf(libraryMain, importPath)
	return "./paxcheck_main"
}

func (b *programBuild) copyOf(path string) string {
	return filepath.Join(b.scratch, fmt.Sprintf("%.8x.go", sha256.Sum256([]byte(path))))
}

func (b *programBuild) writeOverlay() (string, error) {
	copies := map[string]string{}
	for path, text := range b.texts {
		copies[path] = b.copyOf(path)
		// Early releases of Go 1.26 find a new standard package only if its files are old enough for
		// Go's index, which tells their versions apart by that time.
		past := time.Unix(int64(crc32.ChecksumIEEE([]byte(text))>>2), 0)
		if err := errors.Join(os.WriteFile(copies[path], []byte(text), 0o644), os.Chtimes(copies[path], past, past)); err != nil {
			return "", err
		}
	}
	overlay := filepath.Join(b.scratch, "overlay.json")
	text, err := json.Marshal(map[string]any{"Replace": copies})
	return overlay, errors.Join(err, os.WriteFile(overlay, text, 0o644))
}

func (b *programBuild) withRealPaths(output string) string {
	for path := range b.texts {
		output = strings.ReplaceAll(output, b.copyOf(path), path)
	}
	return output
}

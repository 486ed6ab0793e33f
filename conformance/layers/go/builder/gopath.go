//go:build linux || darwin

package main

import (
	"go/build"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// locateImports builds a project without go.mod as its author did, on a GOPATH.
func (b *programBuild) locateImports() error {
	if module, _ := b.goCommand("env", "GOMOD").Output(); strings.HasSuffix(strings.TrimSpace(string(module)), "go.mod") {
		return nil
	}
	// The imports of the project's own packages show where on GOPATH it belongs.
	paths := []string{filepath.Join(b.scratch, "path")}
	for _, imported := range importsWithin(b.project) {
		link := filepath.Join(paths[0], "src", imported)
		if folder := findImported(imported, b.folder, b.project); folder != "" {
			if err := mirror(folder, link); err != nil {
				return err
			}
		}
	}
	b.environment = []string{"GO111MODULE=off", "GOFLAGS=", "GOPATH=" + strings.Join(append(paths, build.Default.GOPATH), ":")}
	return nil
}

// mirror links a package's files, and not its folder, within which another link would be written.
func mirror(folder, copy string) error {
	entries, err := os.ReadDir(folder)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(copy, 0o755); err != nil {
		return err
	}
	for _, entry := range entries {
		if !entry.IsDir() {
			if err := os.Symlink(filepath.Join(folder, entry.Name()), filepath.Join(copy, entry.Name())); err != nil && !os.IsExist(err) {
				return err
			}
		}
	}
	return nil
}

// importsWithin lists what the project's files import from outside Go's library.
func importsWithin(project string) (paths []string) {
	_ = filepath.WalkDir(project, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() && entry.Name() == "node_modules" {
			return fs.SkipDir
		}
		if filepath.Ext(path) != ".go" {
			return nil
		}
		if file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.ImportsOnly); err == nil {
			for _, imported := range file.Imports {
				path := strings.Trim(imported.Path.Value, "\"`")
				if !strings.Contains("/"+path, "/.") && !hasGoFiles(filepath.Join(build.Default.GOROOT, "src", path)) {
					paths = append(paths, path)
				}
			}
		}
		return nil
	})
	return paths
}

// findImported looks for the longest end of an import path, from the program's folder upwards.
func findImported(imported, program, project string) string {
	for rest, hasMore := imported, true; hasMore; _, rest, hasMore = strings.Cut(rest, "/") {
		for base := program; len(base) >= len(project) && base != "/"; base = filepath.Dir(base) {
			for _, folder := range []string{filepath.Join(base, rest), filepath.Join(base, "src", rest), filepath.Join(base, "vendor", rest)} {
				if folder != program && hasGoFiles(folder) {
					return folder
				}
			}
		}
	}
	if found, err := build.ImportDir(project, 0); err == nil && found.Name != "main" && project != program &&
		strings.Contains(strings.ToLower(filepath.Base(imported)), found.Name) {
		return project
	}
	return ""
}

func hasGoFiles(folder string) bool {
	entries, _ := os.ReadDir(folder)
	for _, entry := range entries {
		if filepath.Ext(entry.Name()) == ".go" {
			return true
		}
	}
	return false
}

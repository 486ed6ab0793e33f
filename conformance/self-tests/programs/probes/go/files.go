package main

import (
	"errors"
	"fmt"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
)

var fileErrorNames = map[syscall.Errno]string{
	syscall.EEXIST:      "exists",
	syscall.EINVAL:      "invalid",
	syscall.EISDIR:      "is a folder",
	syscall.ENOENT:      "missing",
	syscall.ENOTDIR:     "not a folder",
	syscall.ENOTEMPTY:   "not empty",
	syscall.EWOULDBLOCK: "would block",
}

// fileChanges and fileQueries have the operations that ../file-scenarios.ts lists.
var fileChanges = map[string]func(path, more string) error{
	"write":      func(path, text string) error { return put(path, os.O_CREATE|os.O_TRUNC, text) },
	"append":     func(path, text string) error { return put(path, os.O_CREATE|os.O_APPEND, text) },
	"update":     func(path, text string) error { return put(path, 0, text) },
	"create":     func(path, _ string) error { return put(path, os.O_CREATE|os.O_EXCL, "") },
	"replace":    replace,
	"truncate":   func(path, _ string) error { return os.Truncate(path, 1) },
	"mkdir":      func(path, _ string) error { return os.Mkdir(path, 0o755) },
	"remove":     func(path, _ string) error { return syscall.Unlink(path) },
	"rmdir":      func(path, _ string) error { return syscall.Rmdir(path) },
	"remove_all": func(path, _ string) error { return os.RemoveAll(path) },
	"rename":     func(path, to string) error { return syscall.Rename(path, locate(to)) },
	"link":       func(path, to string) error { return os.Link(path, locate(to)) },
	"chdir":      func(path, _ string) error { return os.Chdir(path) },
	"mkfifo":     func(path, _ string) error { return syscall.Mkfifo(path, 0o644) },
	"chmod":      func(path, mode string) error { return os.Chmod(path, parseMode(mode)) },
	"fchmod":     changeModeOfOpenFile,
	"backdate":   func(path, _ string) error { return os.Chtimes(path, time.Time{}, time.Now().Add(-time.Hour)) },
	"lock":       lock,
}

var fileQueries = map[string]func(path, more string) (string, error){
	"read": func(path, _ string) (string, error) {
		content, err := os.ReadFile(path)
		return string(content), err
	},
	"stat": describeWith(func(info fs.FileInfo) string {
		if info.IsDir() {
			return "folder"
		}
		return fmt.Sprint("file of ", info.Size())
	}),
	"mode": describeWith(func(info fs.FileInfo) string { return fmt.Sprintf("%o", info.Mode().Perm()) }),
	"age": describeWith(func(info fs.FileInfo) string {
		return fmt.Sprint(int(math.Round(time.Since(info.ModTime()).Seconds())))
	}),
	"list":   list,
	"glob":   glob,
	"newest": newest,
	"in":     performInFolder,
}

// performOnFiles reports whether the operation is one on files.
func performOnFiles(operation, arguments string) (result string, isKnown bool) {
	path, more, _ := strings.Cut(arguments, " ")
	var err error
	if change := fileChanges[operation]; change != nil {
		err = change(locate(path), more)
	} else if query := fileQueries[operation]; query != nil {
		result, err = query(locate(path), more)
	} else {
		return "", false
	}
	var errno syscall.Errno
	if errors.As(err, &errno) && fileErrorNames[errno] != "" {
		return fileErrorNames[errno], true
	} else if err != nil || result == "" {
		return nameOf(err), true
	}
	return result, true
}

func locate(path string) string {
	if rest, found := strings.CutPrefix(path, "$"); found {
		return os.Getenv("PROBE_FOLDER") + "/" + rest
	} else if rest, found := strings.CutPrefix(path, "%"); found {
		path, _ = filepath.Abs(rest)
	}
	return path
}

func parseMode(octal string) fs.FileMode {
	mode, _ := strconv.ParseUint(octal, 8, 32)
	return fs.FileMode(mode)
}

func put(path string, flags int, text string) error {
	file, err := os.OpenFile(path, os.O_WRONLY|flags, 0o644)
	if err != nil {
		return err
	}
	_, err = file.WriteString(text)
	return errors.Join(err, file.Close())
}

func replace(path, text string) error {
	file, err := os.CreateTemp(filepath.Dir(path), "")
	if err != nil {
		return err
	}
	_, err = file.WriteString(text)
	return errors.Join(err, file.Chmod(0o644), file.Sync(), file.Close(), os.Rename(file.Name(), path))
}

func changeModeOfOpenFile(path, mode string) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(file.Chmod(parseMode(mode)), file.Close())
}

func lock(path, _ string) error {
	descriptor, err := syscall.Open(path, os.O_RDWR|os.O_CREATE|syscall.O_CLOEXEC, 0o644)
	if err != nil {
		return err
	}
	return syscall.Flock(descriptor, syscall.LOCK_EX|syscall.LOCK_NB)
}

func describeWith(describe func(fs.FileInfo) string) func(path, _ string) (string, error) {
	return func(path, _ string) (string, error) {
		info, err := os.Stat(path)
		if err != nil {
			return "", err
		}
		return describe(info), nil
	}
}

func list(folder, _ string) (string, error) {
	entries, err := os.ReadDir(folder)
	if len(entries) == 0 {
		return "nothing", err
	}
	var names []string
	for _, entry := range entries {
		names = append(names, entry.Name())
	}
	return strings.Join(names, " "), err
}

func glob(pattern, _ string) (string, error) {
	paths, err := filepath.Glob(pattern)
	for index, path := range paths {
		paths[index] = filepath.Base(path)
	}
	return strings.Join(paths, " "), err
}

func newest(folder, _ string) (string, error) {
	file, err := os.Open(folder)
	if err != nil {
		return "", err
	}
	defer file.Close()
	infos, err := file.Readdir(0)
	if err != nil {
		return "", err
	}
	return slices.MaxFunc(infos, func(a, b fs.FileInfo) int { return a.ModTime().Compare(b.ModTime()) }).Name(), nil
}

func performInFolder(folder, line string) (string, error) {
	root, err := os.OpenRoot(folder)
	if err != nil {
		return "", err
	}
	defer root.Close()
	switch words := strings.Fields(line); words[0] {
	case "read":
		content, err := root.ReadFile(words[1])
		return string(content), err
	case "write":
		return "", root.WriteFile(words[1], []byte(words[2]), 0o644)
	case "mkdir":
		return "", root.Mkdir(words[1], 0o755)
	case "remove":
		return "", root.Remove(words[1])
	case "rename":
		return "", root.Rename(words[1], words[2])
	}
	panic("unknown operation " + line)
}

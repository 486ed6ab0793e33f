//go:build paxcheck

package os

import (
	"internal/syscall/unix"
	"io"
	"io/fs"
	"syscall"
)

// readdirHosted lists the user's files along with the node's own.
func (f *File) readdirHosted(count int, mode readdirMode) (names []string, entries []DirEntry, infos []FileInfo, err error) {
	if f.unlisted == nil {
		all, err := syscall.Hosted.List(f.pfd.Sysfd)
		if err != nil {
			return nil, nil, nil, &PathError{Op: "readdirent", Path: f.name, Err: err}
		}
		f.unlisted = &all
	}
	names = *f.unlisted
	if count > 0 && len(names) == 0 {
		return nil, nil, nil, io.EOF
	} else if count > 0 && count < len(names) {
		names = names[:count:count]
	}
	*f.unlisted = (*f.unlisted)[len(names):]
	if mode == readdirName {
		return names, nil, nil, nil
	}
	for _, name := range names {
		info := new(fileStat)
		if unix.Fstatat(f.pfd.Sysfd, name, &info.sys, unix.AT_SYMLINK_NOFOLLOW) == nil {
			fillFileStatFromSys(info, name)
			entries, infos = append(entries, fs.FileInfoToDirEntry(info)), append(infos, info)
		}
	}
	return nil, entries, infos, nil
}

//go:build paxcheck

package syscall

import "runtime"

// HostedDescriptor stands for the simulated socket that ReadSocket reads.
const HostedDescriptor = 1 << 30

// Hosted has the functions that package paxcheck supplies.
var Hosted struct {
	PathToOpen      func(path string, flags int) string
	PathToInspect   func(path string) string
	PathToChange    func(path string) string
	ChangeDirectory func(path string) error
	PathToRemove    func(path string) string
	ReadInput       func(buffer []byte) (int, error)
	ReadSocket      func(buffer []byte) (int, error)
	Print           func(text []byte)
	Exit            func(status int)

	Name      string
	ProcessID int
}

// IsHosted and HostedLimit serve the files that do not import package runtime.
func IsHosted() bool { return runtime.IsHosted() }

func HostedChdir(path string) error {
	if IsHosted() {
		return Hosted.ChangeDirectory(path)
	}
	return Chdir(path)
}

func HostedLimit(advice string) { runtime.Hosted.Limit(advice) }

package faultlab

import (
	"io/fs"
	"strings"
	"syscall"
)

// Disk is a single directory, and the only state that survives a crash. Every method blocks, and
// may fail.
// A crash may keep, lose or tear whatever has not been synced.
type Disk struct{}

// Read returns a whole file. If there is none, errors.Is(err, fs.ErrNotExist) holds.
func (disk Disk) Read(file string) ([]byte, error) {
	return disk.query(effect{kind: "read", target: file})
}

// Write creates a file, or replaces its contents. That is not atomic.
func (disk Disk) Write(file string, data []byte) error {
	return disk.change(effect{kind: "write", target: file, payload: data})
}

// Append adds to the end of a file, which it creates if necessary.
func (disk Disk) Append(file string, data []byte) error {
	return disk.change(effect{kind: "append", target: file, payload: data})
}

// Truncate shortens a file.
func (disk Disk) Truncate(file string, sizeBytes int) error {
	return disk.change(effect{kind: "truncate", target: file, amount: int64(sizeBytes)})
}

// Fsync makes a file durable. After an error, nobody knows what the file holds.
func (disk Disk) Fsync(file string) error {
	return disk.change(effect{kind: "fsync", target: file})
}

// Rename atomically replaces the file "to". That is durable after FsyncDirectory.
func (disk Disk) Rename(from, to string) error {
	return disk.change(effect{kind: "rename", target: from, payload: []byte(to)})
}

// Remove deletes a file, if it exists. That is durable after FsyncDirectory.
func (disk Disk) Remove(file string) error {
	return disk.change(effect{kind: "remove", target: file})
}

// FsyncDirectory makes renames and removals durable.
func (disk Disk) FsyncDirectory() error {
	return disk.change(effect{kind: "fsyncDirectory", target: "."})
}

// List returns the names of all files.
func (disk Disk) List() ([]string, error) {
	names, err := disk.query(effect{kind: "list", target: "."})
	if len(names) == 0 {
		return nil, err
	}
	return strings.Split(string(names), "\n"), nil
}

func (disk Disk) query(operation effect) ([]byte, error) {
	outcome := await(operation)
	if outcome.name == "data" {
		return outcome.payload, nil
	}
	return nil, diskError(operation, outcome.name)
}

func (disk Disk) change(operation effect) error {
	if status := await(operation).name; status != "done" {
		return diskError(operation, status)
	}
	return nil
}

func diskError(operation effect, status string) error {
	cause := syscall.EIO
	switch status {
	case "ENOENT", "done": // For a read, "done" instead of "data" means no such file.
		cause = syscall.ENOENT
	case "ENOSPC":
		cause = syscall.ENOSPC
	}
	return &fs.PathError{Op: operation.kind, Path: operation.target, Err: cause}
}

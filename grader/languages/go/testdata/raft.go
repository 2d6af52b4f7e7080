// A node that shows the behaviour which is proposed to it.

package main

import (
	"errors"
	"fmt"
	"io/fs"
	"log"
	"math/rand/v2"
	"os"
	"runtime"
	"strings"
	"sync"
	"time"

	"lab/faultlab"
)

type Raft struct {
	RaftNode
	node *faultlab.Node
	mu   sync.Mutex
}

type secret struct{ term int }

type envelope struct{ Secrets []secret }

var (
	count int
	kept  []byte
)

func NewRaft(node *faultlab.Node) *Raft {
	faultlab.Serve(node, "echo", func(args AppendEntriesArgs) AppendEntriesArgs { return args })
	faultlab.Serve(node, "silence", func(int) int { runtime.Goexit(); return 0 })
	faultlab.ServeFrom(node, "sender", func(_ int, from NodeID) map[NodeID]int { return map[NodeID]int{from: 2} })
	return &Raft{node: node}
}

func (r *Raft) Start() {}

func (r *Raft) Inspect() State {
	r.mu.Lock()
	defer r.mu.Unlock()
	return State{Role: Follower}
}

func (r *Raft) Propose(behaviour string) Proposal {
	if behaviour == "block" {
		time.Sleep(time.Second)
	}
	go r.show(behaviour)
	return Proposal{}
}

func recurse() int { return recurse() + 1 }

// spin is nearly always inside the standard library.
func spin() {
	for text := strings.Repeat("a ", 1000); len(strings.Fields(text)) > 0; { // spin
	}
}

func (r *Raft) show(behaviour string) {
	start, disk := time.Now(), r.node.Disk
	switch behaviour {
	case "count":
		count++
		log.Print(count)
	case "chance":
		ready := make(chan int)
		close(ready)
		for key := range map[int]bool{1: true, 2: true, 3: true, 4: true} {
			select {
			case <-ready:
				log.Print(key)
			case <-ready:
				log.Print(rand.Int())
			}
		}
	case "sleep":
		time.Sleep(1500 * time.Millisecond)
		log.Print(time.Since(start).Truncate(10 * time.Millisecond))
	case "print":
		fmt.Println("fmt ü")
		log.Print("log")
		println("builtin")
	case "disk":
		_, err := disk.Read("a")
		log.Print(errors.Is(err, fs.ErrNotExist))
		disk.Write("a", []byte{0, 255})
		disk.Append("a", []byte{10, 1})
		disk.Truncate("a", 3)
		disk.Rename("a", "b")
		data, _ := disk.Read("b")
		names, _ := disk.List()
		log.Print(data, names)
		disk.Remove("b")
		disk.FsyncDirectory()
	case "call":
		var reply map[string]any
		err := r.node.Call(r.node.Peers[0], "echo", AppendEntriesArgs{}, &reply, time.Second)
		log.Print(err, reply["entries"])
		log.Print(r.node.Call(r.node.Peers[0], "silence", 0, nil, time.Second))
	case "file":
		_, err := os.ReadFile("notes.txt")
		log.Print(err)
	case "garbage":
		for range 300 {
			kept = make([]byte, 1<<20)
		}
		log.Print("collected")
	case "panic":
		kept[count]++
	case "unlock":
		r.mu.Unlock()
	case "recursion":
		recurse()
	case "exit":
		os.Exit(3)
	case "locked fsync":
		r.mu.Lock()
		disk.Fsync("a")
	case "lower case":
		faultlab.Serve(r.node, "secret", func(args envelope) int { return args.Secrets[0].term })
	case "stranger":
		r.node.Call("x", "echo", 0, nil, time.Second)
	case "poll":
		for time.Since(start) < time.Second { // poll
		}
	case "memory":
		kept = make([]byte, 300<<20)
	case "loop":
		fmt.Println("fmt")
		println("builtin")
		for count >= 0 { // loop
		}
	case "spin":
		spin()
	case "half a rune":
		faultlab.Encode("é"[:1])
	case "reused reply":
		reply := map[string]int{"stale": 1}
		r.node.Call(r.node.Peers[0], "sender", 0, &reply, time.Second)
		log.Print(len(reply), reply[string(r.node.ID)])
	case "work":
		r.node.Work(700 * time.Millisecond)
		log.Print(time.Since(start).Round(100 * time.Millisecond))
	}
}

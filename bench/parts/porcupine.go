// Checks a key-value history with Porcupine, for bench/long-histories.ts. It reads only the lines
// that the benchmark writes, by cutting them at fixed words, so that parsing costs it little.
package main

import (
	"bufio"
	"fmt"
	"log"
	"os"
	"strings"
	"syscall"

	"github.com/anishathalye/porcupine"
)

type input struct {
	isPut      bool
	key, value string
}

var model = porcupine.Model{
	Partition: func(history []porcupine.Operation) (parts [][]porcupine.Operation) {
		byKey := map[string][]porcupine.Operation{}
		for _, operation := range history {
			key := operation.Input.(input).key
			byKey[key] = append(byKey[key], operation)
		}
		for _, part := range byKey {
			parts = append(parts, part)
		}
		return parts
	},
	Init: func() any { return `""` },
	Step: func(state, in, output any) (bool, any) {
		if call := in.(input); call.isPut {
			return true, call.value
		}
		return output == state, state
	},
}

func field(line, name, end string) string {
	_, rest, _ := strings.Cut(line, name)
	value, _, _ := strings.Cut(rest, end)
	return strings.Clone(value)
}

func main() {
	file, err := os.Open(os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	var history []porcupine.Operation
	pending := map[string]int{}
	lines := bufio.NewScanner(file)
	for at := int64(0); lines.Scan(); at++ {
		line := lines.Text()
		process, value := field(line, ":process ", ","), field(line, ":value ", "}")
		if strings.Contains(line, ":invoke") {
			pending[process] = len(history)
			call := input{strings.Contains(line, ":put"), field(line, ":key ", ","), value}
			history = append(history, porcupine.Operation{Input: call, Call: at})
		} else {
			operation := &history[pending[process]]
			operation.Output, operation.Return = value, at
		}
	}
	if !porcupine.CheckOperations(model, history) {
		log.Fatal("not linearizable")
	}
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		log.Fatal(err)
	}
	cpuUs := (usage.Utime.Nano() + usage.Stime.Nano()) / 1000
	fmt.Fprintln(os.Stderr, cpuUs, usage.Maxrss)
}

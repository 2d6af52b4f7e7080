// The functions of the jobs: what a user of MapReduce would write. This file is given. A function
// takes time in proportion to its input, and reports to the grader when it runs. The grader
// compares each output with a sequential run of the same functions.

package main

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf16"

	"lab/faultlab"
)

// The cost of each word that a map task reads, and of each pair that a reduce task gets.
const costOfWord, costOfPair = 4 * time.Millisecond, time.Millisecond

// jobFunctions are the [Functions] as a worker runs them.
type jobFunctions struct{ node *faultlab.Node }

func (f jobFunctions) Map(job Job, task int, text string) [][]Pair {
	words := strings.Fields(text)
	parts := make([][]Pair, len(job.Outputs))
	seen := map[string]bool{}
	for _, word := range words {
		part := &parts[hashOfText(word)%uint32(len(parts))]
		if job.App == JobAppCount {
			*part = append(*part, Pair{word, "1"})
		} else if !seen[word] {
			seen[word] = true
			*part = append(*part, Pair{word, job.Inputs[task]})
		}
	}
	f.spend(TaskID{job.ID, PhaseMap, task}, len(words), costOfWord, parts)
	return parts
}

func (f jobFunctions) Reduce(job Job, task int, pairs []Pair) string {
	values := map[string][]string{}
	for _, pair := range pairs {
		values[pair[0]] = append(values[pair[0]], pair[1])
	}
	var text strings.Builder
	for _, key := range slices.Sorted(maps.Keys(values)) {
		fmt.Fprintln(&text, key, reduceValues(job.App, values[key]))
	}
	f.spend(TaskID{job.ID, PhaseReduce, task}, len(pairs), costOfPair, text.String())
	return text.String()
}

func reduceValues(app JobApp, values []string) string {
	if app == JobAppIndex {
		slices.Sort(values)
		return strings.Join(values, " ")
	}
	sum := 0
	for _, value := range values {
		count, _ := strconv.Atoi(value)
		sum += count
	}
	return strconv.Itoa(sum)
}

// spend takes the time of a function, and reports its beginning and a hash of its result.
func (f jobFunctions) spend(id TaskID, size int, unitCost time.Duration, result any) {
	f.node.Emit(OutputBegins, BeginsOutput{id.Job, id.Phase, id.Task, size})
	f.node.Work(time.Duration(size) * unitCost)
	digest := hashOfText(string(faultlab.Encode(result)))
	f.node.Emit(OutputEnds, EndsOutput{id.Job, id.Phase, id.Task, int(digest)})
}

// hashOfText goes by UTF-16, as the grader does.
func hashOfText(text string) (hash uint32) {
	for _, unit := range utf16.Encode([]rune(text)) {
		hash = 31*hash + uint32(unit)
	}
	return hash
}

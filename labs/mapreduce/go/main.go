// Which program runs on which node: the coordinator on m1, and workers on w…. The grader runs the
// file service on f1 itself. This file is given. You do not change it.

package main

import "lab/faultlab"

func main() {
	faultlab.RunByKind(func(kind string, node *faultlab.Node) faultlab.Program {
		if kind == "w" {
			// Only the functions of the jobs report to the grader.
			go NewWorker(node.Nested(node.Peers, func(string, any) {}), jobFunctions{node}).Start()
			return faultlab.Program{}
		}
		var coordinator CoordinatorLike = NewCoordinator(node)
		return faultlab.Program{
			Inspect: func() any { return coordinator.Inspect() },
			Methods: faultlab.Methods{"run": coordinator.Run},
		}
	})
}

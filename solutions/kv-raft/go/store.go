// The state that the log leads to, which is also what a snapshot holds.

package main

type store struct {
	Values   map[string]string // None of them is empty.
	Sessions map[NodeID]session
}

// session is a client's last result. It has one request at a time, so older ones are never needed.
type session struct {
	Seq    int
	Result Result
}

func newStore() store { return store{map[string]string{}, map[NodeID]session{}} }

// executeOnce recognizes a request that is in the log twice, in the same way on all servers.
func (s store) executeOnce(args RequestArgs) Result {
	// A lower number is a late duplicate of an old request, whose result nobody waits for.
	if args.Seq > s.Sessions[args.Client].Seq {
		s.Sessions[args.Client] = session{args.Seq, s.execute(args.Operation)}
	}
	return s.Sessions[args.Client].Result
}

func (s store) execute(operation Operation) (result Result) {
	value := s.Values[operation.Key]
	switch operation.Kind {
	case KindPut:
		value = operation.Value
	case KindAppend:
		value += operation.Value
	case KindCas:
		if result.Done = value == operation.From; result.Done {
			value = operation.To
		}
	}
	if value == "" {
		delete(s.Values, operation.Key)
	} else {
		s.Values[operation.Key] = value
	}
	return result
}

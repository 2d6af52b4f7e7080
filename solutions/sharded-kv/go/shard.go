// One shard: its keys, and the last result of each client. It moves as a whole, so that its next
// owner decides as this one would have.

package main

type shardState struct {
	Values   map[string]string // None of them is empty.
	Sessions map[NodeID]session[Result]
}

// session is a client's last result. It has one request at a time, so older ones are never needed.
type session[T any] struct {
	Seq    int
	Result T
}

func newShardState() shardState { return shardState{map[string]string{}, map[NodeID]session[Result]{}} }

// executeOnce recognizes a write that is in this log twice, or in the logs of two owners.
func (s shardState) executeOnce(args RequestArgs) Result {
	if args.Seq > s.Sessions[args.Client].Seq {
		s.Sessions[args.Client] = session[Result]{args.Seq, s.execute(args.Operation)}
	}
	return s.Sessions[args.Client].Result
}

func (s shardState) execute(operation Operation) (result Result) {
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

/** Lists the pending messages, newest first, with their action buttons. */
import { useState } from 'preact/hooks';
import { StepButton, type StepControlProps } from './step-button.tsx';

/** More rows would make a step slow, and nobody reads them. */
const ROWS_MAX = 60;

export function MessageList(props: StepControlProps) {
  const { messages, nodes } = props.view;
  const [node, setNode] = useState('');
  const filteredMessages = messages.filter(({ selector }) =>
    ['', selector.from, selector.to].includes(node),
  );
  const omittedCount = filteredMessages.length - ROWS_MAX;
  return (
    <section aria-labelledby="steer-messages" tabIndex={-1}>
      <div class="steer-heading">
        <h2 id="steer-messages">
          Waiting messages <span class="muted">{messages.length}</span>
        </h2>
        <select
          aria-label="Whose messages"
          value={node}
          onChange={({ currentTarget }) => setNode(currentTarget.value)}
        >
          <option value="">of all nodes</option>
          {nodes.map(({ id }) => (
            <option key={id} value={id}>
              from or to {id}
            </option>
          ))}
        </select>
      </div>
      {filteredMessages.length === 0 && (
        <p class="muted">None. Let time pass, or begin an operation.</p>
      )}
      <ul class="steer-rows">
        {/* Rows are keyed by position, so that the focus passes to the next message. */}
        {filteredMessages
          .slice(-ROWS_MAX)
          .reverse()
          .map(({ selector, name, summary, isCopy, actions, undeliverableReason }, i) => (
            <li key={i}>
              <strong class="steer-route">
                {selector.from} → {selector.to}
              </strong>
              <span class="steer-state">
                {name} <code class="muted">{summary}</code>
                {isCopy && <span class="steer-tag">copy</span>}
                {undeliverableReason && <span class="steer-tag">{undeliverableReason}</span>}
              </span>
              <span class="steer-actions">
                {actions.map((action) => (
                  <StepButton
                    {...props}
                    key={action}
                    label={action}
                    step={{ do: action, ...selector }}
                  />
                ))}
              </span>
            </li>
          ))}
      </ul>
      {omittedCount > 0 && <p class="muted">{omittedCount} older ones are not shown.</p>}
    </section>
  );
}

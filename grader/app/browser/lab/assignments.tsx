/** The assignments of a lab, with the deadline of the one that the page shows. */
import { assignmentsOf, type Task } from '../../../progress/progress.ts';
import { hrefOf } from '../../routes.ts';
import { useApp } from '../context.ts';
import { TaskIcon } from '../status-icons.tsx';

export function Assignments({ task }: { readonly task: Task }) {
  const { slug } = task.lab;
  const assignments = assignmentsOf(useApp().progress.value, slug);
  if (assignments.length === 0) return null;
  const { assignment } = assignments.length === 1 ? (assignments[0] ?? task) : task;
  const linkTo = (name: string) => ({
    href: hrefOf({ page: 'lab', lab: slug, assignment: name }),
    'aria-current': name === task.name,
  });
  return (
    <div class="assignments">
      {assignments.length > 1 && (
        <nav aria-label="Assignments">
          {assignments.map((each) => (
            <a key={each.name} {...linkTo(each.name)}>
              <TaskIcon task={each} /> {each.name}
            </a>
          ))}
          <a {...linkTo(slug)}>all</a>
        </nav>
      )}
      {assignment && (
        <p>
          Assignment <strong>{assignment.name}</strong>
          {assignment.dueText && `, due ${assignment.dueText}`}
        </p>
      )}
    </div>
  );
}

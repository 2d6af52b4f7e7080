/**
 * `lab answer [lab]`: asks the closing question of a lab, and keeps the answer as a note. Only then
 * does it show the points of a good answer, and where to learn those that the learner has missed.
 */
import { existsSync } from 'node:fs';
import { type ClosingQuestion, parseClosingQuestion } from '../../grader/lab/closing-question.ts';
import type { Lab } from '../../grader/lab/lab.ts';
import {
  answerPathOf,
  blankAnswer,
  parseAnswer,
  withText,
  withTicked,
} from '../../grader/notes/answer.ts';
import { GAP } from '../../grader/notes/files.ts';
import { readText } from '../../grader/os/files.ts';
import { wrap } from '../../grader/results/text.ts';
import { anchorsOf } from '../../grader/text/anchor.ts';
import { defineCommand } from '../command.ts';
import { UsageError, wholeNumberParser } from '../terminal/errors.ts';
import { formatMarkdown } from '../terminal/markdown.ts';
import { prompt } from '../terminal/ui.ts';
import { piecesOf } from '../workspace/handout.ts';
import { noteFilesOf } from '../workspace/note-files.ts';
import { questionFile, readHandout } from '../workspace/root.ts';
import { resolveLab, splitList } from '../workspace/select.ts';
import { findWorkspace } from '../workspace/workspace.ts';

export const command = defineCommand({
  summary: 'answer the closing question of a lab in your own words',
  arguments: { lab: { type: 'optional', help: 'default: the one that you worked on last' } },
  options: {
    ticked: { type: 'text', value: 'points', help: 'the points that you made: 1,3 or none' },
  },
  async run(ui, { lab: name, ticked: list }) {
    const root = findWorkspace();
    const lab = await resolveLab(root, name);
    const [file, path] = [questionFile(lab.slug), answerPathOf(lab.slug)];
    if (!existsSync(file))
      throw new UsageError({ problem: `${lab.slug} has no closing question`, advice: 'lab list' });
    const question = parseClosingQuestion(readText(file));
    const [files, again] = [noteFilesOf(root), `\`${ui.command} answer ${lab.slug}\``];
    const print = (markdown: string) => ui.out(...formatMarkdown(markdown, ui.style));
    const read = () => parseAnswer(files.read(path));
    const edit = (change: (source: string) => string) => {
      files.write(path, change(files.read(path) ?? blankAnswer(lab.slug, question)));
    };
    if (list === undefined) {
      print(`# ${question.title}\n${question.text}\n\n${read().text.replaceAll(/^(?=.)/gm, '> ')}`);
      ui.out('');
      const typed = ui.interactive && read().text === '' ? await promptForText() : '';
      // The file is read again, as it may have been edited while the prompt was open.
      if (typed || files.read(path) === undefined)
        edit((source) => withText(source, `${parseAnswer(source).text}\n\n${typed}`));
    }
    if (!read().isWritten) {
      if (list !== undefined)
        throw new UsageError({
          problem: 'write your answer first',
          advice: `lab answer ${lab.slug}`,
        });
      print(
        `Write your answer in \`${path}\`, in place of ${GAP}. Then ${again} shows the points of a good answer.`,
      );
      return 0;
    }
    const { points } = question;
    const chosen =
      list === undefined
        ? ui.interactive && (await promptForTicks(question, read().ticked))
        : splitList(list.replace(/^none$/i, '')).map(
            wholeNumberParser('--ticked', 1, points.length),
          );
    if (chosen) edit((source) => withTicked(source, chosen));
    const { ticked } = read();
    const missing = points.flatMap(({ text, targets }, i) => {
      const items = targets.map(
        (target) => `\n   - ${asCommand(target, lab).replace('`lab', `\`${ui.command}`)}`,
      );
      return ticked?.includes(i + 1) ? [] : `${i + 1}. ${text}${ticked ? items.join('') : ''}\n`;
    });
    const count = `You made ${points.length - missing.length} of ${points.length} points.`;
    print(
      ticked
        ? `**${count}** ${missing.length > 0 ? 'To learn the rest:' : ''}\n\n${missing.join('')}\nYou can improve your answer in \`${path}\`, and tick again${ui.interactive ? '' : ' with `--ticked`'}.`
        : `**A good answer makes these points:**\n\n${missing.join('')}\nSay which of them you made, or \`none\`: ${again.slice(0, -1)} --ticked 1,3\``,
    );
    return 0;
  },
});

/** Turns a link into the command that prints its page, which is the form that a run has already. */
function asCommand(target: string, { slug, parts }: Lab): string {
  return target.replace(/^\[(.+)\]\(.*?([\w-]+)\.md#(.+)\)$/, (_, title, page, anchor) => {
    if (page !== 'README') return `\`lab read ${page}\`: ${title}`;
    const pieces = piecesOf(readHandout(slug), parts);
    const piece = pieces.find(({ markdown }) => anchorsOf(markdown).has(anchor));
    return piece ? `\`lab step ${slug} ${piece.name}\`: ${title}` : title;
  });
}

/** Enter only begins a line, so that paragraphs can be pasted. Ctrl-C leaves a draft. */
async function promptForText(): Promise<string> {
  let draft = '';
  const text = await prompt<string>({
    type: 'input',
    message: 'Your answer (Ctrl-D ends it; leave it empty to use your editor)',
    actions: {
      ctrl: { c: 'cancel', d: 'submit' },
      keys: {
        left: 'left',
        right: 'right',
        backspace: 'delete',
        delete: 'deleteForward',
        return: 'newLine',
        enter: 'newLine',
      },
    },
    newLine(this: { append(text: string): void }) {
      this.append('\n');
    },
    onCancel(_name: string, input = '') {
      draft = input.trim();
    },
  });
  return text?.trim() ?? (draft && `${draft} ${GAP}`);
}

async function promptForTicks({ points }: ClosingQuestion, ticked: readonly number[] = []) {
  const names = await prompt<string[]>({
    type: 'multiselect',
    message: 'Which of these points did you make? (Space ticks, Enter ends)',
    choices: points.map(({ text }, i) => ({
      name: `${i + 1}`,
      message: wrap(text, 74).join('\n    '),
    })),
    initial: ticked.filter((number) => points[number - 1]).map(String),
    indicator: (_: unknown, { enabled }: { enabled: boolean }) => (enabled ? '[x]' : '[ ]'),
  });
  return names?.map(Number);
}

/**
 * The layers of `grader/` and `cli/`, lowest first. A file imports only from its own layer and from
 * lower ones: `tests/repo/layers.test.ts` checks that, and ARCHITECTURE.md shows the lists.
 */
export const GRADER_LAYERS = {
  text: 'the encoding of a file; the edit distance of two names; truncation; pure',
  results: 'the results of a run and of a grading, as plain data; text that is safe to print',
  tla: 'the TLA+ model checker; pure',
  sim: 'virtual time, network, disks, clocks, seeded choices; pure',
  checkers: 'verdicts on histories: linearizability, transactions, weaker models; pure',
  os: 'paths of the package and the workspace, atomic writes, cleanup on signals, workers, process permissions',
  trace:
    'the events of a run as data: their hash, their text, the story and diagnosis of a failure',
  bundler: 'turns a folder of TypeScript into code that a realm can evaluate',
  realm: 'the sandbox in which the code of a node runs',
  cluster: 'simulated nodes, and the faults that hit them',
  servers: 'real servers: a shared `harness/`, and one folder for each system in `systems/`',
  lab: 'the definition of a lab, and the catalog of all labs',
  languages: 'nodes in Go, as WebAssembly, and in any language, as processes',
  swarm: 'one random scenario for any lab, drawn from its envelope; pure',
  steering: 'runs in which a person chooses each step, and the scenarios made of them; pure',
  submission: 'finds, copies and loads what a student handed in',
  questions: 'what `lab explain` asks about a run, and whether an answer is right',
  runners: 'runs the seeds of a scenario: in the simulation, on servers, or in the model checker',
  grading: 'turns many runs into a report',
  report: 'a report for people and for other programs',
  viewer: 'the HTML pages of a run, a history and a specification',
  'store-testing':
    '`faultlab/checkers`: a recorder, a proxy and matchers for tests of a user’s store',
  course: 'a whole class: rosters, deadlines, tables of marks',
  authoring: 'creates, checks and exports labs',
  app: 'the course in a browser: what `lab open` serves and `lab site` writes',
  testing: 'test helpers',
} as const;

/** The files in `cli/` itself belong to no layer: they define what a command is, and call it. */
export const CLI_LAYERS = {
  terminal: 'colours, progress and error messages',
  workspace: 'a student’s files, and the state in `.lab/`',
  servers: 'clusters that `lab up` has started; psql',
  runs: 'chooses a run and shows it as text, as a diagram or as a page; saved failures',
  steering: '`lab steer`: the program that is steered, saving a run, the prompt',
  class: 'options, rosters and outcomes of a whole class',
  explain: 'questions and write-ups about a run',
  histories: '`lab check-history`, in a worker thread',
  tla: '`lab tla`: its worker thread, checkpoints, TLC',
  grading: '`lab test`: type errors, watch mode, the debugger, hints',
  open: '`lab open`: the local server behind the application',
  authoring: 'the generated blocks of handouts and of other pages',
  commands: 'one file for each command, and the list of all',
} as const;

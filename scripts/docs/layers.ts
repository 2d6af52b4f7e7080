/**
 * The layers of `grader/` and `cli/`, lowest first. A file imports only from its own layer and from
 * lower ones: `tests/repo/layers.test.ts` checks that, and ARCHITECTURE.md shows the lists.
 */
export const GRADER_LAYERS = {
  text: 'helpers for text; pure',
  results: 'results of runs and gradings, as plain data',
  tla: 'the TLA+ model checker; pure',
  sim: 'virtual time, network, disks, clocks, seeded choices; pure',
  checkers: 'verdicts on histories; pure',
  os: 'paths, files, signals and workers',
  trace: 'the events of a run, and the story of a failure',
  bundler: 'turns TypeScript into code for a realm',
  realm: 'the sandbox of a node',
  cluster: 'simulated nodes, and the faults that hit them',
  shadows: 'boots copies of disks, to find promises that a crash would lose',
  servers: 'real servers',
  lab: 'the definition and catalog of labs',
  languages: 'nodes in other languages',
  swarm: 'a random scenario for any lab; pure',
  steering: 'runs in which a person chooses each step; pure',
  submission: 'finds, copies and loads what a student handed in',
  questions: 'what `lab explain` asks',
  progress: 'a student’s points, what is done and what comes next',
  runners: 'runs the seeds of a scenario',
  grading: 'turns many runs into a report',
  report: 'the formats of a report',
  viewer: 'pages of runs, histories and specifications',
  'store-testing': '`faultlab/checkers`, for testing a user’s store',
  course: 'rosters, deadlines and marks',
  authoring: 'creates, checks and exports labs',
  drill: 'plants a bug in a student’s own code, and marks its repair',
  app: 'the course in a browser',
  testing: 'test helpers',
} as const;

/** The files in `cli/` itself belong to no layer: they define what a command is, and call it. */
export const CLI_LAYERS = {
  terminal: 'colours, progress and error messages',
  workspace: 'a student’s files, and the state in `.lab/`',
  servers: 'the clusters of `lab up`',
  runs: 'shows runs, and saves failures',
  steering: '`lab steer`',
  incident: '`lab incident`',
  class: 'grading a class',
  explain: '`lab explain`',
  histories: '`lab check-history`',
  tla: '`lab tla`',
  grading: '`lab test`',
  drill: 'the copies and keys of `lab drill` and `lab exam`',
  open: 'the server of `lab open`',
  authoring: 'generated blocks of pages',
  commands: 'one file for each command',
} as const;

/** The public API for lab authors, imported as `faultlab`. */

export {
  type CheckerResult,
  casRegister,
  checkListAppend,
  checkRwRegister,
  checkWeak,
  counter,
  describeTransactionResult,
  fencedLock,
  growOnlySet,
  type History,
  type KvInput,
  type KvOutput,
  kv,
  LEVELS,
  type Level,
  type LookAhead,
  type Model,
  multiRegister,
  mutex,
  type Operation,
  type Outcome,
  queue,
  type Staleness,
  StrongConvergence,
  setAnomalies,
  stalenessOf,
  type TransactionHistory,
  type TransactionResult,
  verifyHistory,
  versionedKv,
  type WeakModel,
  type WeakResult,
  whyNotConverged,
} from './checkers/index.ts';
export { type Client, type Driver, driverOf, type Sequence, type Task } from './cluster/driver.ts';
export type { FaultStep } from './cluster/faults.ts';
export type {
  ChartSeries,
  Cluster,
  Invariant,
  InvariantContext,
  RequestOutcome,
} from './cluster/interface.ts';
export type {
  MessageFault,
  MessageFaultLimits,
  MessageSelector,
} from './cluster/message-selector.ts';
export type { Randomization } from './cluster/node-config.ts';
export { beginCall, type PendingCall } from './cluster/pending-call.ts';
export { endAfter, endFaults } from './cluster/timed-faults.ts';
export type { Benchmark } from './lab/benchmark.ts';
export {
  type Clause,
  type Connectivity,
  defineClauses,
  type SimulatedClause,
  withChecks,
} from './lab/clause.ts';
export type { ActionCall, Conformance, ConformanceStep } from './lab/conformance.ts';
export type { Envelope } from './lab/envelope.ts';
export type { Figure } from './lab/figure.ts';
export {
  defineLab,
  isSimulated,
  type Lab,
  type Part,
  type PostgresLab,
  type SimulatedLab,
  type SpecificationLab,
} from './lab/lab.ts';
export { limitCounters, limitRate, limitSize, limitWait, type Monitor } from './lab/monitors.ts';
export {
  type AnyContext,
  defineMutants,
  type Mutant,
  mutantsIn,
  type NoOpPrograms,
  type Variant,
} from './lab/mutant.ts';
export {
  callTrigger,
  countOf,
  defineOutage,
  type Incident,
  nodesOfKind,
  type Outage,
  readTrigger,
  type TriggerBudget,
  type TriggerEvent,
  type TriggerStep,
  triggerBudget,
} from './lab/outage.ts';
export { defineScenarios, type OwnScenario, type SteeredScenario } from './lab/own-scenario.ts';
export { type Actions, definePlan, type StepOf } from './lab/plan.ts';
export type {
  DraftAnswer,
  QuestionDraft,
  QuestionGenerator,
  QuestionSet,
  RunEvent,
  RunRecord,
} from './lab/question.ts';
export { randomName } from './lab/random-name.ts';
export type { RenamedSteps } from './lab/renamed-steps.ts';
export type {
  Hunt,
  ModelCheck,
  PagerMessage,
  Scenario,
  ScenarioContextOn as ScenarioContext,
  ServerScenario,
  SpecificationScenario,
} from './lab/scenario.ts';
export type {
  ClusterGoal,
  GoalAttempt,
  NodeGoal,
  Steering,
  SteeringOperation,
} from './lab/steering.ts';
export type { SteeringStep } from './lab/steering-script.ts';
export type { NodeId } from './node.ts';
export { causalChainOf, whatCaused, whichLine } from './questions/code-questions.ts';
export { citeEvent, describeEvent, formatBody, formatList } from './questions/format.ts';
export { whatChanged, whatHappenedBefore } from './questions/order-questions.ts';
export { type Output, outputs } from './questions/outputs.ts';
export { fractionAnswer, question } from './questions/question.ts';
export {
  callOf,
  eventMatcherFor,
  growsUpTo,
  type Measurement,
  type PredictedMetric,
  predictMetric,
  whatIfCrashed,
  whatIfLost,
  whatResultIfLost,
} from './questions/what-if.ts';
export type { Subject } from './results/failure.ts';
export { type Failure, failureOf, type Rule, type ViolationDetails } from './results/failure.ts';
export type { LegendEntry } from './results/legend.ts';
export type { DescribedOperation, Finding, PartStep, Report, Step } from './results/report.ts';
export { seconds, wrap } from './results/text.ts';
export { ServerError } from './servers/common.ts';
export type { Workload, Write } from './servers/harness/cluster/workload.ts';
export type { Live, LiveClient, LiveCommand, LiveRow } from './servers/harness/live/declaration.ts';
export type { FailoverGroup } from './servers/harness/scenario/failover-group.ts';
export { CassandraError } from './servers/systems/cassandra/api.ts';
export { EtcdError } from './servers/systems/etcd/api.ts';
export { KafkaError } from './servers/systems/kafka/api.ts';
export { lsnToBytes, SqlError, StoreError, sleep } from './servers/systems/postgres/api.ts';
export type { PgServer } from './servers/systems/postgres/server.ts';
export { fieldsOf, MASTER_NAME, RedisError, slotOf } from './servers/systems/redis-cluster/api.ts';
export { ZooKeeperError } from './servers/systems/zookeeper/api.ts';
export type { ServerOf } from './servers/systems.ts';
export type { Shadow, ShadowProbe } from './shadows/probe.ts';
export { clientsOf, kindOf, type NodeIds, sortNodes } from './sim/names.ts';
export type { WireMessage } from './sim/network.ts';
export type { Rng } from './sim/prng.ts';
export { awaitTrigger, withTriggers } from './swarm/sequential.ts';
export type { SwarmStep } from './swarm/steps.ts';
export { type SwarmOptions, swarm } from './swarm/swarm.ts';
export { differencesOf } from './text/difference.ts';
export type {
  AnyContract,
  Contract,
  EmitArguments,
  MessageFormattersOf,
  MessageOf,
  OutputFormattersOf,
} from './trace/contract.ts';
export type { Diagnosis, FailedRun, TimelineEntry } from './trace/failed-run.ts';
export { mentions } from './trace/generic-diagnosis.ts';
export { askIf, type ConditionalQuestion, firstDiagnosis } from './trace/premises.ts';
export type {
  Bar,
  BarRow,
  Bars,
  DiagramContent,
  Grid,
  GridCell,
  GridRow,
  Ring,
  RingRow,
  Shape,
  StateDiagram,
} from './trace/state-diagram.ts';
export { lineSuffixOf } from './trace/step-text.ts';
export type { NodeStep } from './trace/steps.ts';
export type { TraceRecord } from './trace/trace.ts';

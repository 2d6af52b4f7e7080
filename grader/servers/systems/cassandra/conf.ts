/** Configures a node to be small, to start quickly, and to wait seconds instead of minutes. */

export const BASE_YAML = {
  partitioner: 'org.apache.cassandra.dht.Murmur3Partitioner',
  endpoint_snitch: 'SimpleSnitch',
  dynamic_snitch: false,
  storage_compatibility_mode: 'NONE',
  crypto_provider: [{ class_name: 'org.apache.cassandra.security.JREProvider' }],
  // By default a node acknowledges writes that it can still lose in a power cut.
  commitlog_sync: 'batch',
  commitlog_segment_size: '2MiB',
  commitlog_total_space: '32MiB',
  hints_flush_period: '1s',
  write_request_timeout: '3s',
  auto_snapshot: false,
  key_cache_size: '0MiB',
  counter_cache_size: '0MiB',
  concurrent_reads: 4,
  concurrent_writes: 4,
  native_transport_max_threads: 8,
  block_for_peers_timeout_in_secs: -1,
};

export const BASE_PROPERTIES = {
  'cassandra-foreground': 'yes',
  // How long to wait for a ring change to propagate: three rounds of gossip.
  'cassandra.ring_delay_ms': 3000,
  // A node that has left is ignored for this long. A joining node is dropped if it is silent for
  // half as long.
  'cassandra.gossip_quarantine_delay_ms': 30_000,
  'cassandra.broadcast_interval_ms': 3000,
  'cassandra.batchlog.replay_timeout_in_ms': 3000,
  'cassandra.schema_pull_interval_ms': 2000,
  'cassandra.skip_wait_for_gossip_to_settle': 0,
  'cassandra.shutdown_announce_in_ms': 500,
  // Skipping fsync is safe here, because the page cache survives a killed process.
  'cassandra.skip_sync': true,
  // At its default, measuring the memtable row overhead doubles the startup time.
  'cassandra.memtable_row_overhead_computation_step': 100,
  'cassandra.approximate_time_precision_ms': 50,
  'cassandra.dehr_stripe_count': 1,
  'cassandra.size_recorder_interval': 0,
  // No connection is encrypted, so no node has to unpack and load OpenSSL.
  'cassandra.disable_tcactive_openssl': true,
  // Nobody logs in, so hashing the default superuser's password can wait for a day.
  'cassandra.superuser_setup_delay_ms': 86_400_000,
  // The Chronicle library would send usage analytics to its vendor.
  'chronicle.analytics.disable': true,
};

export const LOGBACK_XML = `<configuration>
  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%date{HH:mm:ss.SSS} %level %.-400msg%n%ex{3}</pattern></encoder>
  </appender>
  <logger name="org.apache.cassandra.db" level="WARN"/>
  <logger name="org.apache.cassandra.io" level="WARN"/>
  <logger name="org.apache.cassandra.schema" level="WARN"/>
  <logger name="org.apache.cassandra.net" level="WARN"/>
  <root level="\${lab.log:-INFO}"><appender-ref ref="out"/></root>
</configuration>
`;

export const propertyFlags = (properties: object): string[] =>
  Object.entries(properties).map(([name, value]) => `-D${name}=${value}`);

/**
 * Two evenly spaced tokens for each node. The second half of the ring has the nodes in reverse
 * order, so that each node hands its ranges to two different neighbours.
 */
export function initialTokensOf(index: number, nodeCount: number): bigint[] {
  const step = 2n ** 63n / BigInt(nodeCount);
  return [index - nodeCount, (nodeCount - index) % nodeCount].map(
    (position) => BigInt(position) * step + 1n,
  );
}

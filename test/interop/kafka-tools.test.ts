// Runs Apache Kafka's command-line tools in one JVM (java/Tools.java). Apache Kafka 4.3.1 gives the same results,
// except where noted.
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { type TestCluster, startTestCluster } from '../support/brokers/cluster.ts'
import { runKafkaTools, type ToolResponse } from '../support/java/kafka-tools.ts'

const tools = 'org.apache.kafka.tools'
const configs = 'kafka.admin.ConfigCommand @'

/**
 * Each entry is a command with its expected exit code and output. @ stands for --bootstrap-server and the cluster's
 * address.
 */
const expected: readonly (readonly [command: string, code: number, says: RegExp])[] = [
  [`${tools}.TopicCommand @ --create --topic orders --partitions 2`, 0, /Created topic orders/],
  [`${tools}.VerifiableProducer @ --topic orders --max-messages 10`, 0, /startup_complete/],
  [`${tools}.GetOffsetShell @ --topic orders`, 0, /^orders:0:\d+\norders:1:\d+$/m],
  [`${tools}.ClusterTool cluster-id @`, 0, /^Cluster ID: \S{22}$/m],
  [`${tools}.ClusterTool list-endpoints @`, 0, /^1 +127\.0\.0\.1 .* unfenced +broker/m],
  [`${tools}.ClusterTool unregister @ --id 77`, 1, /BrokerIdNotRegisteredException: Broker ID 77/],
  [`${tools}.AclCommand @ --list`, 1, /SecurityDisabledException: No Authorizer is configured/],
  [`${tools}.LogDirsCommand @ --describe --topic-list orders`, 0, /"partition":"orders-1"/],
  [`${tools}.BrokerApiVersionsCommand @`, 0, /DescribeAcls\(29\): 1 to 3 \[usable: 3\]/],
  [`${tools}.FeatureCommand @ describe`, 0, /metadata\.version.*FinalizedVersionLevel: 4\.3-IV0/],
  [
    `${tools}.FeatureCommand @ downgrade --feature transaction.version=1`,
    0,
    /^transaction\.version was downgraded to 1/m
  ],
  [`${tools}.FeatureCommand @ describe`, 0, /transaction\.version.*FinalizedVersionLevel: 1/],
  [`${tools}.FeatureCommand @ upgrade --feature transaction.version=2`, 0, /^transaction\.version was upgraded to 2/m],
  [`${tools}.FeatureCommand @ upgrade --feature shoe=1`, 1, /does not support this feature/],
  [`${tools}.FeatureCommand @ upgrade --feature gregor.version=2`, 0, /^gregor\.version was upgraded to 2/m],
  [`${tools}.FeatureCommand @ downgrade --feature gregor.version=1`, 0, /^gregor\.version was downgraded to 1/m],
  [`${tools}.FeatureCommand @ describe`, 0, /share\.version.*SupportedMaxVersion: 2.*FinalizedVersionLevel: 2/],
  [`${tools}.FeatureCommand @ disable --feature share.version`, 0, /^share\.version was disabled/m],
  [`${tools}.FeatureCommand @ upgrade --feature share.version=2`, 0, /^share\.version was upgraded to 2/m],
  [`${tools}.FeatureCommand @ upgrade --release-version 4.3`, 1, /share\.version.*nothing to upgrade/],
  [`${tools}.FeatureCommand @ upgrade --metadata 4.3-IV0`, 0, /^metadata\.version was upgraded to 30/m],
  [`${tools}.FeatureCommand @ disable --feature streams.version`, 0, /^streams\.version was disabled/m],
  [`${tools}.FeatureCommand @ upgrade --feature streams.version=1`, 0, /^streams\.version was upgraded to 1/m],
  [`${tools}.FeatureCommand @ version-mapping`, 0, /^metadata\.version=30/m],
  [`${tools}.MetadataQuorumCommand @ describe --status`, 0, /^LeaderId: +[123]$/m],
  [`${tools}.TransactionsCommand @ list`, 0, /^TransactionalId/m],
  [
    `${tools}.DelegationTokenCommand @ --describe --command-config /dev/null`,
    1,
    /UnsupportedByAuthenticationException/
  ],
  [
    `${tools}.ReplicaVerificationTool --broker-list $BOOTSTRAP --topics-include orders --report-interval-ms 500`,
    0,
    /process is started/
  ],
  [`${tools}.ClientMetricsCommand @ --alter --name all --metrics * --interval 500`, 0, /^Altered client metrics/m],
  [`${tools}.ClientMetricsCommand @ --describe --name all`, 0, /interval\.ms=500/],
  // This runs long enough for several telemetry pushes.
  [`${tools}.VerifiableProducer @ --topic orders --max-messages 30 --throughput 10`, 0, /startup_complete/],
  [`${tools}.reassign.ReassignPartitionsCommand @ --list`, 0, /^No partition reassignments found/m],
  [`${configs} --describe --entity-type users`, 0, /^(?!.*Exception)/s],
  [
    `${configs} --alter --entity-type users --entity-name a --add-config producer_byte_rate=1048576,request_percentage=50.5`,
    0,
    /Completed updating config for user a/
  ],
  [
    `${configs} --alter --entity-type users --entity-name a --entity-type clients --entity-default --add-config consumer_byte_rate=2048`,
    0,
    /Completed updating config/
  ],
  [
    `${configs} --alter --entity-type clients --entity-default --add-config controller_mutation_rate=1000`,
    0,
    /Completed updating default config for clients/
  ],
  [
    `${configs} --alter --entity-type ips --entity-name 10.0.0.1 --add-config connection_creation_rate=5`,
    0,
    /Completed updating config for ip 10\.0\.0\.1/
  ],
  [
    `${configs} --describe --entity-type users --entity-name a`,
    0,
    /Quota configs for user-principal 'a' are .*(producer_byte_rate=1048576\.0.*request_percentage=50\.5|request_percentage=50\.5.*producer_byte_rate=1048576\.0)/
  ],
  [
    `${configs} --describe --entity-type users --entity-type clients`,
    0,
    /user-principal 'a', the default client-id are consumer_byte_rate=2048\.0/
  ],
  [
    `${configs} --describe --entity-type ips`,
    0,
    /Quota configs for ip '10\.0\.0\.1' are connection_creation_rate=5\.0/
  ],
  [
    `${configs} --alter --entity-type users --entity-name a --delete-config producer_byte_rate`,
    0,
    /Completed updating config for user a/
  ],
  [`${configs} --describe --entity-type users --entity-name a`, 0, /are request_percentage=50\.5/]
]

let cluster: TestCluster
let said: string
let responses: readonly ToolResponse[]
beforeAll(async () => {
  cluster = await startTestCluster()
  const ran = await runKafkaTools(
    cluster.bootstrap,
    expected.map(([command]) => command)
  )
  said = ran.said
  responses = ran.answers
}, 360_000)
afterAll(() => cluster?.dispose(), 60_000)

test.each(expected.map(([command, code, says], index) => ({ command, code, says, index })))(
  '$command',
  ({ code, says, index }) => {
    expect(responses[index]).toEqual({ code: String(code), output: expect.stringMatching(says) as unknown })
  }
)

test('kafka-replica-verification reports that all replicas match', () => {
  expect(said).toMatch(/max lag is 0 for partition orders-\d at offset \d+ among 2 partitions/)
})

test('client telemetry metrics appear on /metrics', async () => {
  const texts = await Promise.all(
    cluster.layout.brokers.map(async ({ adminPort }) =>
      (await fetch(`http://${cluster.layout.host}:${adminPort}/metrics`)).text()
    )
  )
  expect(texts.join('\n')).toMatch(/^org_apache_kafka_\w+\{client_id=".*client_software_name="apache-kafka-java"/m)
})

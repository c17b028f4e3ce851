// Runs the unmodified kafka-acls tool against brokers with an authorizer. Apache Kafka 4.3.1 gives the same results.
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { type TestCluster, startTestCluster } from '../support/brokers/cluster.ts'
import { runKafkaTools, type ToolResponse } from '../support/java/kafka-tools.ts'

const acls = 'org.apache.kafka.tools.AclCommand @'
const topics = 'org.apache.kafka.tools.TopicCommand @'

const expected: readonly (readonly [command: string, code: number, says: RegExp])[] = [
  [`${acls} --list`, 0, /^$/],
  [`${acls} --add --allow-principal User:alice --producer --topic orders`, 0, /Adding ACLs for resource/],
  [`${acls} --add --allow-principal User:bob --consumer --topic orders --group shop`, 0, /Adding ACLs for resource/],
  [
    `${acls} --add --deny-principal User:eve --deny-host 10.0.0.1 --operation All --topic ord --resource-pattern-type prefixed`,
    0,
    /resourceType=TOPIC, name=ord, patternType=PREFIXED/
  ],
  [`${acls} --list --topic orders`, 0, /principal=User:alice, host=\*, operation=WRITE, permissionType=ALLOW/],
  [
    `${acls} --list --topic orders --resource-pattern-type match`,
    0,
    /principal=User:eve, host=10\.0\.0\.1, operation=ALL/
  ],
  [`${acls} --list --principal User:bob`, 0, /resourceType=GROUP, name=shop, patternType=LITERAL/],
  [`${acls} --remove --force --allow-principal User:alice --producer --topic orders`, 0, /^/],
  [`${acls} --list --principal User:alice`, 0, /^(?!.*operation=)/s],
  // Once this ACL exists, only admin and the super users have cluster permissions. The tool connects as a different
  // user.
  [`${acls} --add --allow-principal User:admin --operation All --cluster`, 0, /Adding ACLs for resource/],
  [
    `${acls} --list`,
    1,
    /ClusterAuthorizationException: User:ANONYMOUS does not have Describe permission on the cluster/
  ],
  [`${topics} --create --topic orders-2`, 1, /User:ANONYMOUS does not have Create permission on topic orders-2/],
  [`${topics} --describe --topic orders`, 1, /does not exist/]
]

let cluster: TestCluster
let responses: readonly ToolResponse[]
beforeAll(async () => {
  cluster = await startTestCluster({
    settings: {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'allow.everyone.if.no.acl.found': 'true'
    }
  })
  const commands = expected.map(([command]) => command)
  responses = (await runKafkaTools(cluster.bootstrap, commands)).answers
}, 360_000)
afterAll(() => cluster?.dispose(), 60_000)

test.each(expected.map(([command, code, says], index) => ({ command, code, says, index })))(
  '$command',
  ({ code, says, index }) => {
    expect(responses[index]).toEqual({ code: String(code), output: expect.stringMatching(says) as unknown })
  }
)

import { ZERO_TOPIC_ID } from '@gregor/base'
import { type Api, ErrorCode } from '@gregor/protocol'
import { CreateAclsApi } from '@gregor/protocol/messages/create-acls'
import { CreateTopicsApi } from '@gregor/protocol/messages/create-topics'
import { FindCoordinatorApi } from '@gregor/protocol/messages/find-coordinator'
import { MetadataApi } from '@gregor/protocol/messages/metadata'
import { OffsetCommitApi } from '@gregor/protocol/messages/offset-commit'
import { SaslAuthenticateApi } from '@gregor/protocol/messages/sasl-authenticate'
import { SaslHandshakeApi } from '@gregor/protocol/messages/sasl-handshake'
import type { Permission } from '../../../packages/broker/kafka-api/src/access/permissions.ts'
import { aclFor, authorizer } from '../../../packages/broker/kafka-api/test/support/acls.ts'
import { type RawClient, rawClient } from '../clients/raw-client.ts'
import { until } from '../until.ts'

/** A user who is allowed to perform only the listed operations, on any resource. */
export interface TestUser {
  readonly name: string
  readonly permissions: readonly Permission[]
}

const admin = 'admin'
const password = 'secret'
const group = 'a'

/**
 * Returns settings that enable ACLs and let these users authenticate on the listener named PLAINTEXT. The settings also
 * work for Apache Kafka.
 */
export function settingsFor(users: readonly TestUser[]): Readonly<Record<string, string>> {
  const accounts = [admin, ...users.map(({ name }) => name)].map((name) => `user_${name}="${password}"`)
  const login = `org.apache.kafka.common.security.plain.PlainLoginModule required username="${admin}" password="${password}"`
  return {
    'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:SASL_PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN',
    'sasl.mechanism.inter.broker.protocol': 'PLAIN',
    'listener.name.plaintext.plain.sasl.jaas.config': `${login} ${accounts.join(' ')};`,
    'authorizer.class.name': authorizer,
    // Apache Kafka's controller listener has no authentication.
    'super.users': `User:${admin};User:ANONYMOUS`,
    'delegation.token.secret.key': 'token-secret'
  }
}

/** A broker with one topic, one group and ACLs for the test users. The group has already consumed the topic. */
export class ServerWithUsers {
  readonly #port: number
  readonly #clients = new Map<string, Promise<RawClient>>()

  static async open(port: number, { topic, users }: { readonly topic: string; readonly users: readonly TestUser[] }) {
    const server = new ServerWithUsers(port)
    await server.#allow(users)
    return { server, topicId: await server.#createTopic(topic) }
  }

  /** Grants the users their permissions. Creates no other resources. */
  static async allow(port: number, users: readonly TestUser[]): Promise<void> {
    const server = new ServerWithUsers(port)
    try {
      await server.#allow(users)
    } finally {
      await server.close()
    }
  }

  private constructor(port: number) {
    this.#port = port
  }

  /** Sends a request as a user. */
  async ask<Request, RequestInput, Response, ResponseInput>(
    api: Api<Request, RequestInput, Response, ResponseInput>,
    {
      version,
      message,
      user = admin
    }: { readonly version: number; readonly message: RequestInput; readonly user?: string }
  ): Promise<Response> {
    let client = this.#clients.get(user)
    if (client === undefined) this.#clients.set(user, (client = this.#logIn(user)))
    return (await client).request(api, version, message)
  }

  async close(): Promise<void> {
    for (const client of this.#clients.values()) (await client).close()
  }

  async #logIn(user: string): Promise<RawClient> {
    const client = await rawClient(this.#port)
    await client.request(SaslHandshakeApi, 1, { mechanism: 'PLAIN' })
    const authBytes = Buffer.from(`\0${user}\0${password}`)
    const { errorCode, errorMessage } = await client.request(SaslAuthenticateApi, 1, { authBytes })
    if (errorCode !== ErrorCode.NONE) throw new Error(`${user}: ${errorMessage}`)
    return client
  }

  async #allow(users: readonly TestUser[]): Promise<void> {
    const creations = users.flatMap(({ name, permissions }) =>
      permissions.map((granted) => {
        const { patternType, permission, ...acl } = aclFor(granted)
        const principal = `User:${name}`
        return { ...acl, resourcePatternType: patternType, principal, permissionType: permission }
      })
    )
    const { results } = await this.ask(CreateAclsApi, { version: 3, message: { creations } })
    const failed = results.find(({ errorCode }) => errorCode !== ErrorCode.NONE)
    if (failed !== undefined) throw new Error(`CreateAcls: ${failed.errorMessage}`)
  }

  /**
   * Creates a topic and returns its id. Waits until the topic is usable and the group and transaction coordinators
   * exist.
   */
  async #createTopic(name: string): Promise<string> {
    const topic = { name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }
    await this.ask(CreateTopicsApi, { version: 5, message: { topics: [topic], timeoutMs: 10_000 } })
    for (const keyType of [0, 1]) {
      await until('there are coordinators', async () => {
        const message = { keyType, coordinatorKeys: [group] }
        const { coordinators } = await this.ask(FindCoordinatorApi, { version: 4, message })
        return coordinators[0]!.errorCode === ErrorCode.NONE
      })
    }
    await until('the group has read the topic', async () => {
      const partitions = [{ partitionIndex: 0, committedOffset: 0, committedMetadata: '' }]
      const message = { groupId: group, memberId: '', topics: [{ name, topicId: ZERO_TOPIC_ID, partitions }] }
      const { topics } = await this.ask(OffsetCommitApi, { version: 8, message })
      return topics[0]!.partitions[0]!.errorCode === ErrorCode.NONE
    })
    const message = { topics: [{ name, topicId: ZERO_TOPIC_ID }] }
    return (await this.ask(MetadataApi, { version: 12, message })).topics[0]!.topicId
  }
}

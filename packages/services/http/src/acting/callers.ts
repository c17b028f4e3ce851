import { errorOf } from '@gregor/admin'
import { actor, type BrokerInside, permissions, resourceWords, type Permission } from '@gregor/kafka-api'
import { brokerPrincipal, holdsSecrets, secretTopicText } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { type CallPorts, sendCall } from '@gregor/runtime/calls'
import type { Caller } from '../caller.ts'
import { HttpError } from '../http-error.ts'
import type { Client } from './link.ts'
import { type SessionPorts, Sessions } from './sessions.ts'

interface CallerPorts extends SessionPorts {
  readonly broker: Pick<BrokerInside, 'authorizer' | 'audit'>
  /** The client that represents the broker itself. */
  readonly self: Client
  readonly controllerId: () => number
}

const TIMEOUT_MS_BY_DEFAULT = 10_000

/** Lets route handlers act on behalf of a client. Each action is authorized and written to the audit log. */
export class Callers {
  readonly #ports: CallerPorts
  readonly #sessions: Sessions

  constructor(ports: CallerPorts) {
    this.#ports = ports
    this.#sessions = new Sessions(ports)
  }

  of(client: Client): Caller {
    const { node, broker, relay } = this.#ports
    const connection = { ...client, id: -1 }
    const authorizer = client.principal === brokerPrincipal ? undefined : broker.authorizer
    // The broker would refuse the fetch anyway, but without a reason, and after a stream's response has begun.
    const isWithheld: Caller['may'] = (permission, name) =>
      permission === permissions.topic.read && holdsSecrets(node.metadata.image, name)
    const may: Caller['may'] = (permission, name) =>
      !isWithheld(permission, name) && (authorizer?.permissionsOf(connection).has(permission, name) ?? true)
    const changed: Caller['changed'] = (change) => broker.audit.changed({ ...actor(client), ...change }, ErrorCode.NONE)
    const call: Caller['call'] = (declared, input) =>
      sendCall(this.#callPorts(caller, client), declared, input).catch(asKafkaError)
    const caller: Caller = {
      principal: client.principal,
      address: client.remoteAddress,
      may,
      lacks: (permission, name) => (may(permission, name) ? undefined : permissionLabel(permission, name)),
      require: (permission, name) => {
        if (isWithheld(permission, name)) throw new HttpError(403, `${secretTopicText}.`, { code: 40_301 })
        const failure = authorizer?.permissionsOf(connection).check(permission, name)
        if (failure !== undefined) throw new HttpError(403, `${failure.errorMessage}.`, { code: 40_301 })
      },
      changed,
      call,
      openSession: ({ clientId = client.clientId, timeoutMs = TIMEOUT_MS_BY_DEFAULT } = {}) => ({
        ...this.#sessions.open({ ...client, clientId }, timeoutMs),
        audit: changed,
        call
      }),
      openLink: (address, clientId, handlers) =>
        relay.link(this.#sessions.brokerAt(address), { ...client, clientId }, handlers),
      askBroker: (id, question) => relay.ask(id, client, question)
    }
    return caller
  }

  #callPorts(user: Caller, client: Client): CallPorts {
    const { node, relay, self, controllerId } = this.#ports
    return {
      nodeId: node.nodeId,
      image: node.metadata.image,
      user,
      controllerId,
      async coordinatorOf(group) {
        const { cluster, pause, close } = user.openSession()
        return (await cluster.coordinatorOf(group, pause).finally(close)).id
      },
      post: (id, as, request) =>
        relay.ask(id, as === 'user' ? client : self, { ...request, method: 'POST' }).catch(asKafkaError)
    }
  }
}

function asKafkaError(error: unknown): never {
  throw error instanceof HttpError ? errorOf(error) : error
}

function permissionLabel({ name: operation, resource }: Permission, name: string | undefined): string {
  return `${operation} on ${resource === 'cluster' ? 'the cluster' : `${resourceWords[resource]} ${name}`}`
}

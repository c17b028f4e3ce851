import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer, type Server } from 'node:net'
import { connect, type TLSSocket } from 'node:tls'
import type { LocalBrokerLayout, LocalClusterLayout } from '@gregor/server'
import { type Api, decodeResponse, encodeRequest, ErrorCode, FrameSplitter } from '@gregor/protocol'
import { SaslAuthenticateApi } from '@gregor/protocol/messages/sasl-authenticate'
import { SaslHandshakeApi } from '@gregor/protocol/messages/sasl-handshake'
import { CertificateAuthority } from './certificates.ts'
import { freePorts } from './ports.ts'

/** True if the fault-injection suites should run against secured brokers. */
export const securedByRequest = process.env['SECURED'] === '1'

const user = { name: 'test', password: 'secret' }

/**
 * Secures a cluster without requiring any change to its clients. The brokers use TLS among themselves and have a
 * SASL_SSL listener. Clients connect to a proxy in this process, which authenticates on their behalf.
 */
export class SecuredCluster {
  readonly #authority = new CertificateAuthority()
  readonly #keyStore = this.#authority.issue('/CN=node').file
  /** The port of each broker's secured listener, by broker id. */
  readonly #ports = new Map<number, number>()
  readonly #servers: Server[] = []

  async open({ host, brokers }: LocalClusterLayout): Promise<void> {
    const ca = readFileSync(this.#authority.file)
    for (const { id, kafkaPort } of brokers) {
      const [port] = (await freePorts(1)) as [number]
      this.#ports.set(id, port)
      const server = createServer({ noDelay: true }, (client) => {
        const broker = connect({ host, port, ca })
        broker.setNoDelay(true)
        let loggedIn = false
        client.on('error', () => {}).once('close', () => broker.destroy())
        // Reset the connection so that the broker appears unreachable. Otherwise, kafkajs would not try another broker.
        broker.on('error', () => {}).once('close', () => (loggedIn ? client.destroy() : client.resetAndDestroy()))
        logIn(broker).then(
          () => {
            loggedIn = true
            client.pipe(broker).pipe(client)
          },
          () => void broker.destroy()
        )
      })
      server.listen(kafkaPort, host)
      await once(server, 'listening')
      this.#servers.push(server)
    }
  }

  settings({ id, rpcPort }: LocalBrokerLayout): Record<string, string> {
    const login = 'org.apache.kafka.common.security.plain.PlainLoginModule'
    return {
      listeners: `PLAINTEXT://127.0.0.1:${this.#ports.get(id)},CONTROLLER://127.0.0.1:${rpcPort}`,
      'listener.security.protocol.map': 'PLAINTEXT:SASL_SSL,CONTROLLER:SSL',
      'ssl.keystore.location': this.#keyStore,
      'ssl.truststore.location': this.#authority.file,
      'sasl.enabled.mechanisms': 'PLAIN',
      'listener.name.plaintext.plain.sasl.jaas.config': `${login} required user_${user.name}="${user.password}";`,
      'super.users': 'User:CN=node'
    }
  }

  close(): void {
    for (const server of this.#servers) server.close()
    this.#authority.remove()
  }
}

async function logIn(socket: TLSSocket): Promise<void> {
  await once(socket, 'secureConnect')
  await ask(socket, SaslHandshakeApi, 1, { mechanism: 'PLAIN' })
  await ask(socket, SaslAuthenticateApi, 1, { authBytes: Buffer.from(`\0${user.name}\0${user.password}`) })
}

async function ask<Request, RequestInput, Response extends { readonly errorCode: number }, ResponseInput>(
  socket: TLSSocket,
  api: Api<Request, RequestInput, Response, ResponseInput>,
  version: number,
  message: RequestInput
): Promise<void> {
  for (const chunk of encodeRequest(api, { correlationId: 1, clientId: 'test', version, message })) socket.write(chunk)
  const splitter = new FrameSplitter()
  for (;;) {
    const [bytes] = (await once(socket, 'data')) as [Buffer]
    const [frame] = splitter.push(bytes)
    if (frame === undefined) continue
    const { errorCode } = decodeResponse(api, frame, version).message
    if (errorCode !== ErrorCode.NONE) throw new Error(`the login failed with error ${errorCode}`)
    return
  }
}

import { Reader, Writer, type Api } from '@gregor/protocol'
import type { ServeBrokerRequest } from '../../src/requests/broker-requests.ts'
import type { BrokerPort } from '../../src/ports.ts'

/** A cluster in which only the first broker exists. Requests are encoded and decoded as if sent between processes. */
export class FakeBrokers implements BrokerPort {
  /** The broker, API key and version of each received request. */
  readonly asked: { readonly broker: number; readonly apiKey: number; readonly version: number }[] = []
  /** Responses are delayed while this is set. */
  held: (() => void)[] | undefined
  private readonly serve: () => ServeBrokerRequest

  constructor(serve: () => ServeBrokerRequest) {
    this.serve = serve
  }

  async ask<Request, RequestInput, Response, ResponseInput>(
    broker: number,
    api: Api<Request, RequestInput, Response, ResponseInput>,
    { version, request }: { readonly version: number; readonly request: RequestInput }
  ): Promise<Response> {
    this.asked.push({ broker, apiKey: api.key, version })
    if (broker !== 1) throw new Error(`broker ${broker} is not there`)
    const writer = new Writer()
    api.encodeRequest(writer, request, version)
    const body = await this.serve()({ apiKey: api.key, apiVersion: version, body: writer.toBuffer() })
    const { held } = this
    if (held !== undefined) await new Promise<void>((resolve) => void held.push(resolve))
    return api.decodeResponse(new Reader(body), version)
  }

  release(): void {
    const { held = [] } = this
    this.held = undefined
    for (const release of held) release()
  }
}

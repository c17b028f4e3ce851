import type { Api } from '@gregor/protocol'

/** A connection to one broker. */
export interface Link {
  request<Request, RequestInput, Response, ResponseInput>(
    api: Api<Request, RequestInput, Response, ResponseInput>,
    version: number,
    message: RequestInput
  ): Promise<Response>
}

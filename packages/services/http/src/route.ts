import type { Answer } from './answer.ts'
import type { Method } from './message.ts'
import type { HttpRequest } from './request.ts'

/** A row of the table that gives dispatch, access and the reference page. */
export interface Route {
  readonly method: Method
  /**
   * As in `/topics/{topic}/configs:alter`. `{name}` takes one segment, which is decoded after the path is split. A last
   * `{name*}` takes the rest of the path, undecoded. A fixed segment wins over a name.
   */
  readonly path: string
  /** One sentence for the reference page. */
  readonly doc: string
  /** What the caller needs, in words: 'Write on the topic'. The handler's Kafka requests check it, or `caller.require`. */
  readonly right: string
  /**
   * Who reaches the handler. `users` (default): whoever could use the Kafka port. `guests`: also those who have not logged in.
   * `brokers`: only `askBroker`, never a request from outside.
   */
  readonly access?: 'users' | 'guests' | 'brokers'
  /** It changes nothing, though its method is not GET: a read-only console may call it. */
  readonly isReadOnly?: true
  /** It gives its answer only once, though its method is GET: HEAD, which would lose that answer, is refused. */
  readonly consumes?: true
  /** With this parameter in its query it joins a group, though its method is GET. */
  readonly joinsBy?: string
  readonly handle: (request: HttpRequest) => Answer | Promise<Answer>
}

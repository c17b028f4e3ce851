import type { HttpResponse } from './response.ts'
import type { Method } from './message.ts'
import type { HttpRequest } from './request.ts'

/** An entry in the route table. The table drives dispatch, access control and the reference documentation. */
export interface Route {
  readonly method: Method
  /**
   * For example `/topics/{topic}/configs:alter`. `{name}` matches one segment, which is decoded after the path is
   * split. A final `{name*}` matches the rest of the path, undecoded. A fixed segment takes precedence over a
   * parameter.
   */
  readonly path: string
  /** One sentence for the reference page. */
  readonly doc: string
  /**
   * The required permission, such as 'Write on the topic'. It is enforced either by the Kafka requests that the handler
   * sends or by `caller.require`.
   */
  readonly permission: string
  /**
   * Determines who may call the route. `users` (the default) allows clients that could use the Kafka port. `guests`
   * also allows clients that have not logged in. `brokers` allows only requests through `askBroker`. It
   * is for the routes that brokers of 0.3.0 use too; declare a call for anything else.
   */
  readonly access?: 'users' | 'guests' | 'brokers'
  /** Set if the route changes nothing even though its method is not GET. Read-only mode allows such routes. */
  readonly isReadOnly?: true
  /** Set if the `gregor` command has no other way to make the change. Read-only mode then lets the command through. */
  readonly servesCommand?: true
  /** Set for a GET route that delivers its data only once. HEAD is rejected, because it would discard the data. */
  readonly consumes?: true
  /** The name of a query parameter that makes a GET request to this route join a group. */
  readonly joinsBy?: string
  readonly handle: (request: HttpRequest) => HttpResponse | Promise<HttpResponse>
}

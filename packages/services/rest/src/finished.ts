import { errorResponse, type Route } from '@gregor/http'
import { restErrorOf } from './errors.ts'

/** Makes a route use Confluent's error codes. Also appends a newline to its responses, for display in a terminal. */
export const finished = (route: Route): Route => ({
  ...route,
  async handle(request) {
    const response = await Promise.resolve(request)
      .then(route.handle)
      .catch((error: unknown) => errorResponse(restErrorOf(error)))
    const { body } = response
    return typeof body !== 'string' || body === '' || body.endsWith('\n')
      ? response
      : { ...response, body: `${body}\n` }
  }
})

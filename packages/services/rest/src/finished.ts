import { errorResponse, type Route } from '@gregor/http'
import { restErrorOf } from './errors.ts'

/** Makes a route's errors use Confluent's codes, and ends its responses with a line break for terminals. */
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

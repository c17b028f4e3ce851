import { errorResponse, type Route } from '@gregor/http'
import { restErrorOf } from './errors.ts'

/** Wraps a route so that it uses Confluent's error codes and ends each response with a newline for terminal use. */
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

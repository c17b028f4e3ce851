import { errorAnswer, type Route } from '@gregor/http'
import { restErrorOf } from './errors.ts'

/** The route with Confluent's codes in its errors, and with a line break after each answer, for terminals. */
export const finished = (route: Route): Route => ({
  ...route,
  async handle(request) {
    const answer = await Promise.resolve(request)
      .then(route.handle)
      .catch((error: unknown) => errorAnswer(restErrorOf(error)))
    const { body } = answer
    return typeof body !== 'string' || body === '' || body.endsWith('\n') ? answer : { ...answer, body: `${body}\n` }
  }
})

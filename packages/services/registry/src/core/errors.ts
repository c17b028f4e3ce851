import { HttpError } from '@gregor/http'
import { SUBJECT_LENGTH_MAX } from './subject.ts'

/** The first three digits of a code are its HTTP status. */
export const registryError = (code: number, message: string): HttpError =>
  new HttpError(Number(String(code).slice(0, 3)), message, { code })

/** The errors of Confluent's API. The short messages keep Confluent's wording, because clients compare against it. */
export const errors = {
  unreadableSchema: (principal: string) =>
    registryError(40301, `${principal} does not have Describe permission on any topic that uses this schema.`),
  noSubject: (subject: string) => registryError(40401, `Subject '${subject}' not found.`),
  noVersion: (version: number | string) => registryError(40402, `Version ${version} not found.`),
  noSchema: (name?: number | string) =>
    registryError(40403, name === undefined ? 'Schema not found' : `Schema ${name} not found`),
  subjectDeleted: (subject: string) =>
    registryError(40404, `Subject '${subject}' was soft deleted.Set permanent=true to delete permanently`),
  subjectNotDeleted: (subject: string) =>
    registryError(40405, `Subject '${subject}' was not deleted first before being permanently deleted`),
  versionDeleted: (subject: string, version: number) =>
    registryError(
      40406,
      `Subject '${subject}' Version ${version} was soft deleted. Set permanent=true to delete permanently`
    ),
  versionNotDeleted: (subject: string, version: number) =>
    registryError(
      40407,
      `Subject '${subject}' Version ${version} was not deleted first before being permanently deleted`
    ),
  noConfig: (subject: string) =>
    registryError(40408, `Subject '${subject}' does not have subject-level compatibility configured`),
  noMode: (subject: string) => registryError(40409, `Subject '${subject}' does not have subject-level mode configured`),
  incompatible: (subject: string, reasons: readonly string[]) =>
    registryError(
      409,
      `Schema being registered is incompatible with an earlier schema for subject "${subject}". ${reasons.join(' ')}`
    ),
  malformed: (problem: string) => registryError(422, problem),
  emptySchema: () => registryError(42201, 'Empty schema'),
  invalidSchema: (problem: string) => registryError(42201, `Invalid schema: ${problem}`),
  invalidVersion: (version: string) =>
    registryError(
      42202,
      `The specified version '${version}' is not a valid version id. Allowed values are between [1, 2^31-1] and the string "latest"`
    ),
  invalidLevel: () =>
    registryError(
      42203,
      'Invalid compatibility level. Valid values are none, backward, forward, full, backward_transitive, forward_transitive, and full_transitive'
    ),
  invalidPolicy: () => registryError(42203, 'Invalid compatibility policy. Use STRICT or LENIENT.'),
  invalidMode: (advice: string) => registryError(42204, `Invalid mode. ${advice}`),
  notPermitted: (why: string) => registryError(42205, why),
  referenced: (subject: string, version: number) =>
    registryError(
      42206,
      `One or more references exist to the schema {magic=1,keytype=SCHEMA,subject=${subject},version=${version}}.`
    ),
  otherId: (problem: string) => registryError(42207, problem),
  invalidSubject: (subject: string) =>
    registryError(
      42208,
      `The specified subject '${subject}' is not valid. Use 1 to ${SUBJECT_LENGTH_MAX} printable characters, and write a context as in ':.my-context:name'.`
    ),
  tooLarge: (problem: string) => registryError(42209, problem),
  invalidRules: (problem: string) => registryError(42210, `Invalid rule set: ${problem}`),
  contextNotEmpty: (context: string) =>
    registryError(42211, `Context '${context}' is not empty. Delete its subjects permanently first.`),
  store: (problem: string) => registryError(50001, problem),
  timeout: (problem: string) => registryError(50002, problem),
  forwarding: (problem: string) => registryError(50003, problem),
  noLeader: (problem: string) => registryError(50004, problem)
}

export { examine } from './doctor.ts'
export { type Finding, some } from './finding.ts'

export { failOverLink, promoteLink, reverseLink } from './change-sides.ts'
export { acknowledgeIncidents, createLink, deleteLink, pauseLink, resumeLink } from './manage.ts'
export { asSentence, type Refusal, refusalError, refusalOf } from './refusal.ts'
export { describeLinks, type LinkStatus } from './status.ts'

export { asSentence, linkCommandPath, linkStatusPath, refusalOf } from './call.ts'
export { failOverLink, promoteLink, reverseLink } from './change-sides.ts'
export { acknowledgeIncidents, createLink, deleteLink, pauseLink, resumeLink } from './manage.ts'
export { describeLinks } from './status.ts'

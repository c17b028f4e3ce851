export { type OpenTransaction, orphanOf, type TransactionHold } from './match.ts'
export { surveyTransactions } from './survey.ts'

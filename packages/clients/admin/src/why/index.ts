export { type QueueFacts, queueFacts, queueFindings } from './queue-facts.ts'
export { type GroupReports, type LeaderReport, type ReportQuestion, reportsPath, reportsUrl } from './share-reports.ts'
export { partitionFindings, type RecordSentences, recordSentences } from './share-sentences.ts'
export { explainPartition, parseName } from './why.ts'

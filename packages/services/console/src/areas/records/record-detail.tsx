import type { Datum, DatumDraft, OpenedRecord, RecordPlace, TopicSummary } from '@gregor/console-api/responses'
import {
  apiUrl,
  CopyButton,
  countText,
  DialogButton,
  Icon,
  Loaded,
  path,
  type Query,
  sizeText,
  Text,
  Time,
  useResource,
  withQuery,
  zoneText
} from '../../ui/index.ts'
import { DatumText, formatLabel } from './datum.tsx'
import { currentView, formatsOf } from './view.ts'
import { WriteRecord } from './write-record.tsx'

type BytesUrl = (part: Query) => string

export function RecordDetail({ topic, place }: { readonly topic: TopicSummary; readonly place: RecordPlace }) {
  const address = path`topics/${topic.name}/records/${place.partition}/${place.offset}`
  const resource = useResource<OpenedRecord>(withQuery(address, formatsOf(topic.name)), { everyMs: 0 })
  const bytesUrl: BytesUrl = (part) => apiUrl(withQuery(`${address}/bytes`, part))
  return (
    <Loaded resource={resource}>
      {(record) => (
        <div class="record">
          <Part name="Value" datum={record.value} draft={record.draft?.value} href={bytesUrl({ part: 'value' })} />
          <div class="stack">
            <Part name="Key" datum={record.key} draft={record.draft?.key} href={bytesUrl({ part: 'key' })} />
            {record.headerCount > 0 && <Headers record={record} bytesUrl={bytesUrl} />}
            <p>
              <strong>Time</strong>{' '}
              <span class="muted">
                <Time exact ms={record.timestamp} /> {zoneText()}
              </span>
            </p>
            <Actions topic={topic.name} record={record} />
          </div>
        </div>
      )}
    </Loaded>
  )
}

interface PartProps {
  readonly name: string
  readonly datum: Datum
  readonly draft: DatumDraft | undefined
  readonly href: string
}

function Part({ name, datum, draft, href }: PartProps) {
  const { format, schemaId, bytes, note, isCut, text } = datum
  const facts = [formatLabel(datum), schemaId !== undefined && `schema ${schemaId}`, sizeText(bytes), note].filter(
    Boolean
  )
  // JSON is indented for display, but is copied with its original whitespace.
  const copied = format === 'JSON' ? draft?.text : text
  return (
    <div class="field">
      <div class="row record-part">
        <strong>{name}</strong>
        {format !== 'null' && <Text small value={facts.join(' · ')} />}
        {bytes > 0 && (
          <span class="push nowrap">
            {!isCut && copied !== undefined && <CopyButton text={copied} />}
            <Download name={name.toLowerCase()} href={href} />
          </span>
        )}
      </div>
      <pre class="text-block" role="group" aria-label={name} tabIndex={0}>
        <DatumText keepLines datum={datum} />
      </pre>
      {isCut && <small>The content is truncated. The download contains all {sizeText(bytes)}.</small>}
    </div>
  )
}

function Download({ name, href }: { readonly name: string; readonly href: string }) {
  return (
    <span class="button-place">
      <a class="button small quiet" href={href} download aria-label={`Download ${name}`}>
        <Icon name="download" />
        Download
      </a>
    </span>
  )
}

function Headers({ record, bytesUrl }: { readonly record: OpenedRecord; readonly bytesUrl: BytesUrl }) {
  const { headers, headerCount } = record
  return (
    <div class="field">
      <strong>Headers</strong>
      <div class="text-block" role="group" aria-label="Headers" tabIndex={0}>
        {headers.map(({ key, value }, index) => (
          <div key={index}>
            <span class="json-name">
              <Text mono value={key} />:{' '}
            </span>
            <DatumText keepLines datum={value} />
            {(value.format === 'hex' || value.isGuess) && <small> {formatLabel(value)}</small>}
            {value.isCut && <Download name={`header ${index + 1}`} href={bytesUrl({ part: 'header', index })} />}
          </div>
        ))}
      </div>
      {headerCount > headers.length && (
        <small>
          These are the first {headers.length} of {countText(headerCount)}.
        </small>
      )}
    </div>
  )
}

function Actions({ topic, record }: { readonly topic: string; readonly record: OpenedRecord }) {
  const { partition, offset, draft } = record
  const range = `${partition}:${offset}-${BigInt(offset) + 1n}`
  const view = { from: 'offset', at: offset, partition, range, uncommitted: currentView().uncommitted || undefined }
  return (
    <div class="row">
      <DialogButton
        small
        off={
          draft === null
            ? 'The record is too large for the form, or has a binary header name. Select it and use Resend instead'
            : undefined
        }
        dialog={draft && <WriteRecord topic={topic} draft={draft} />}
      >
        Copy to form
      </DialogButton>
      <CopyButton label="Copy link" text={new URL(withQuery(path`#/topics/${topic}`, view), location.href).href} />
    </div>
  )
}

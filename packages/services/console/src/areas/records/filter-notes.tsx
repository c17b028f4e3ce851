import type { Coverage, FilterReading } from '@gregor/console-api/responses'
import { Message, plural, Sentence } from '../../ui/index.ts'

export interface SearchFacts {
  readonly filter?: FilterReading | undefined
  readonly coverage: Coverage
}

/** Shows how the filter was interpreted, and which records it could not be applied to. */
export function FilterNotes({ filter, coverage: { skipped, undecoded, cause, guessed } }: SearchFacts) {
  return (
    <>
      {filter && (
        <p class="muted filter-reading">
          <Sentence value={`Matches if ${filter.text}.`} />
        </p>
      )}
      {filter?.problem !== undefined && <Message tone="warn" value={filter.problem} />}
      {skipped > 0 && <Message tone="warn" value={`Up to ${plural(skipped, 'record')} could not be read.`} />}
      {undecoded > 0 && (
        <Message
          tone="warn"
          value={`${plural(undecoded, 'record')} could not be decoded (${cause}), so only the raw bytes were searched. If you know the format, choose it under Options.`}
        />
      )}
      {guessed > 0 && (
        <p class="muted filter-reading">
          The format was guessed for {plural(guessed, 'record')} that did not match. You can choose it under Options.
        </p>
      )}
    </>
  )
}

export interface StreamEvent {
  readonly event?: string
  readonly id?: string
  readonly data: string
}

/** Parses the broker's one-line server-sent events. The built-in `EventSource` cannot POST or report error details. */
export class EventParser {
  #begun = ''

  push(text: string): StreamEvent[] {
    const blocks = (this.#begun + text).split('\n\n')
    this.#begun = blocks.pop() ?? ''
    return blocks.flatMap((block) => {
      const fields = block.split('\n').map((line) => /^(\w*):? ?(.*)$/s.exec(line)!.slice(1))
      const event = Object.fromEntries(fields) as Partial<StreamEvent>
      return event.data === undefined ? [] : { ...event, data: event.data }
    })
  }
}

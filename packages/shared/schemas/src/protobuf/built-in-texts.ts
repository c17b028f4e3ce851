/** Assigns consecutive field numbers to the members. */
const numbered = (members: string, first = 1): string =>
  members
    .split(', ')
    .map((member, index) => `${member} = ${first + index};`)
    .join(' ')
const message = (name: string, fields: string, more = ''): string => `message ${name} { ${numbered(fields)} ${more} }`
const enumeration = (name: string, values: string): string => `enum ${name} { ${numbered(values, 0)} }`
const uses = (name: string): string => `import "google/protobuf/${name}.proto";`
const meta = (options: string, name: string): string =>
  `extend google.protobuf.${options}Options { Meta ${name}_meta = 1088; }`

/**
 * These files, like Protobuf's own, can be imported without a reference. They all use proto3. Each file's package name
 * is derived from its directory.
 */
export const builtInTexts = new Map(
  Object.entries({
    'confluent/meta.proto':
      uses('descriptor') +
      message('Meta', 'string doc, map<string,string> params, repeated string tags, repeated Rule rules') +
      message('Rule', 'string name, string doc, string expr, string sql') +
      meta('File', 'file') +
      meta('Message', 'message') +
      meta('Field', 'field') +
      meta('Enum', 'enum') +
      meta('EnumValue', 'enum_value'),
    'confluent/type/decimal.proto': message('Decimal', 'bytes value, uint32 precision, int32 scale'),
    'confluent/types/decimal.proto': 'import public "confluent/type/decimal.proto";',
    'google/type/calendar_period.proto': enumeration(
      'CalendarPeriod',
      'CALENDAR_PERIOD_UNSPECIFIED, DAY, WEEK, FORTNIGHT, MONTH, QUARTER, HALF, YEAR'
    ),
    'google/type/color.proto':
      uses('wrappers') + message('Color', 'float red, float green, float blue, google.protobuf.FloatValue alpha'),
    'google/type/date.proto': message('Date', 'int32 year, int32 month, int32 day'),
    'google/type/datetime.proto':
      uses('duration') +
      message(
        'DateTime',
        'int32 year, int32 month, int32 day, int32 hours, int32 minutes, int32 seconds, int32 nanos',
        `oneof time_offset { ${numbered('google.protobuf.Duration utc_offset, TimeZone time_zone', 8)} }`
      ) +
      message('TimeZone', 'string id, string version'),
    'google/type/dayofweek.proto': enumeration(
      'DayOfWeek',
      'DAY_OF_WEEK_UNSPECIFIED, MONDAY, TUESDAY, WEDNESDAY, THURSDAY, FRIDAY, SATURDAY, SUNDAY'
    ),
    'google/type/decimal.proto': message('Decimal', 'string value'),
    'google/type/expr.proto': message('Expr', 'string expression, string title, string description, string location'),
    'google/type/fraction.proto': message('Fraction', 'int64 numerator, int64 denominator'),
    'google/type/interval.proto':
      uses('timestamp') +
      message('Interval', 'google.protobuf.Timestamp start_time, google.protobuf.Timestamp end_time'),
    'google/type/latlng.proto': message('LatLng', 'double latitude, double longitude'),
    'google/type/localized_text.proto': message('LocalizedText', 'string text, string language_code'),
    'google/type/money.proto': message('Money', 'string currency_code, int64 units, int32 nanos'),
    'google/type/month.proto': enumeration(
      'Month',
      'MONTH_UNSPECIFIED, JANUARY, FEBRUARY, MARCH, APRIL, MAY, JUNE, ' +
        'JULY, AUGUST, SEPTEMBER, OCTOBER, NOVEMBER, DECEMBER'
    ),
    'google/type/phone_number.proto': `message PhoneNumber {
      ${message('ShortCode', 'string region_code, string number')}
      oneof kind { ${numbered('string e164_number, ShortCode short_code')} }
      string extension = 3;
    }`,
    'google/type/postal_address.proto': message(
      'PostalAddress',
      'int32 revision, string region_code, string language_code, string postal_code, string sorting_code, ' +
        'string administrative_area, string locality, string sublocality, repeated string address_lines, ' +
        'repeated string recipients, string organization'
    ),
    'google/type/quaternion.proto': message('Quaternion', 'double x, double y, double z, double w'),
    'google/type/timeofday.proto': message('TimeOfDay', 'int32 hours, int32 minutes, int32 seconds, int32 nanos')
  })
)

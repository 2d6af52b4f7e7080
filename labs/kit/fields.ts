/** A submission may add fields to its messages, and rely on them. A probe cannot invent such messages. */

export const hasOnlyFields = (value: object, fields: readonly string[]): boolean =>
  Object.keys(value).every((field) => fields.includes(field));

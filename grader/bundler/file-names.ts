/** The file names that a submission may use. Files with other names are ignored. */
const FILE_NAME = /^[A-Za-z0-9][A-Za-z0-9._-]*$/;
export const NAME_CHARS_MAX = 100;

export const FILE_NAME_RULE = `Names have letters, digits, ".", "_" and "-", at most ${NAME_CHARS_MAX}.`;

export const isAllowedName = (name: string) =>
  FILE_NAME.test(name) && name.length <= NAME_CHARS_MAX;

/** Whether every segment of a path is an allowed name. */
export const isAllowedPath = (path: string) =>
  path.split('/').every((part) => /^\.{1,2}$/.test(part) || isAllowedName(part));

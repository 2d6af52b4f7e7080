/** The template of ../template.ts for containers: a tar file, built by the image's own `initdb`. */
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { SHARED_FOLDER } from '../../../harness/machines/registry.ts';
import { ensureTemplate, templateFolderOf } from '../../../harness/machines/template-cache.ts';
import { BASE_CONF, INITDB_ARGS, PG_HBA } from '../conf.ts';
import { templateInputs } from '../template.ts';
import { type ContainerMachine, DATA_DIR, HOME } from './machine.ts';

const TAR_FILE = 'template.tar';
const NEW_TAR_FILE = 'new-template.tar';

/** Gives each machine its data directory. `shared` is this process's path of their shared folder. */
export async function installTemplate(
  machines: readonly ContainerMachine[],
  imageId: string,
  shared: string,
): Promise<void> {
  const folder = templateFolderOf('postgres-image', [imageId, ...templateInputs()]);
  await ensureTemplate(folder, async (staging) => {
    await buildTar(machines[0] as ContainerMachine);
    copyFileSync(join(shared, NEW_TAR_FILE), join(staging, TAR_FILE));
  });
  copyFileSync(join(folder, TAR_FILE), join(shared, TAR_FILE));
  const extract = `tar -C ${HOME} -xf ${SHARED_FOLDER}/${TAR_FILE}`;
  await Promise.all(machines.map((machine) => machine.runScript(extract)));
}

async function buildTar(machine: ContainerMachine): Promise<void> {
  const passwordFile = `${HOME}/password`;
  const initdb = `initdb ${INITDB_ARGS.join(' ')} --pwfile=${passwordFile} -D ${DATA_DIR}`;
  await machine.runScript(
    `umask 077; echo "$PGPASSWORD" >${passwordFile}; ${initdb} >/dev/null && rm ${passwordFile}`,
  );
  const defaults = await machine.readFile('postgresql.conf');
  await machine.writeFile('postgresql.conf', defaults + BASE_CONF);
  await machine.writeFile('pg_hba.conf', PG_HBA);
  // One start records the new limits in pg_control, as in ../template.ts.
  await machine.runScript(`postgres --single -D ${DATA_DIR} postgres </dev/null >/dev/null`);
  await machine.runScript(
    `tar -C ${HOME} -cf ${SHARED_FOLDER}/${NEW_TAR_FILE} data && rm -rf ${DATA_DIR}`,
  );
}

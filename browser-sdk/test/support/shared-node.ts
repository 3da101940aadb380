import type { TestProject } from 'vitest/node';
import { NodeProcess } from './node-process.ts';

declare module 'vitest' {
  interface ProvidedContext {
    nodeUrl: string;
  }
}

/** One node as it is by default, for all tests that do it no harm and keep to maps of their own. */
export default async function setup(project: TestProject): Promise<() => Promise<void>> {
  const node = await NodeProcess.start();
  project.provide('nodeUrl', node.url);
  return () => node.remove();
}

// Sums the test reports named as arguments, of Surefire, Failsafe and Vitest: prints passed, failed, skipped.
import { readFileSync } from 'node:fs';

const sum = { passed: 0, failed: 0, skipped: 0 };

function add(total, failed, skipped) {
  sum.passed += total - failed - skipped;
  sum.failed += failed;
  sum.skipped += skipped;
}

for (const file of process.argv.slice(2)) {
  const text = readFileSync(file, 'utf8');
  if (file.endsWith('.json')) {
    const { numTotalTests, numFailedTests, numPassedTests, testResults } = JSON.parse(text);
    // As with JUnit's tags: a slow one that was not asked for is not skipped, it is not there.
    const leftOut = testResults
      .flatMap((file) => file.assertionResults)
      .filter((test) => test.status === 'skipped' && test.tags?.includes('slow'));
    const total = numTotalTests - leftOut.length;
    add(total, numFailedTests, total - numFailedTests - numPassedTests);
  } else {
    const [suite] = text.match(/<testsuite [^>]*>/);
    const count = (name) => Number(suite.match(` ${name}="(\\d+)"`)[1]);
    add(count('tests'), count('failures') + count('errors'), count('skipped'));
  }
}
console.log(sum.passed, sum.failed, sum.skipped);

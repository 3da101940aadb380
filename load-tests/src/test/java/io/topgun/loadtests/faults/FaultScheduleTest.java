package io.topgun.loadtests.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class FaultScheduleTest {
    @Test
    void shouldMakeAFaultWhileANodeJoinsAndAgainWhileItLeaves() {
        List<Schedule.Step> steps = Schedule.steps(new Random(1), List.of(Fault.WIPE, Fault.SCALE), 3);

        assertEquals(
                List.of("wipe JOINING", "wipe LEAVING", "scale NONE"),
                Schedule.churned(steps).stream()
                        .map(step -> step.fault() + " " + step.churn())
                        .toList());
    }

    /** So that a run that is short of time has made each of them. */
    @Test
    void shouldMakeEachFaultOnceBeforeAnyIsMadeAgain() {
        Set<Fault> faults = EnumSet.of(Fault.KILL, Fault.KILL_ALL, Fault.WIPE);
        for (long seed = 0; seed < 20; seed++) {
            List<Schedule.Step> steps = Schedule.shuffled(seed, faults, 4, 3);
            assertEquals(6, steps.size());
            assertEquals(
                    faults,
                    steps.subList(0, 3).stream().map(Schedule.Step::fault).collect(Collectors.toSet()));
        }
    }
}

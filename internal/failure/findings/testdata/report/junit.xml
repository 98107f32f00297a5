<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="terrella" tests="6" failures="3" errors="2">
  <testsuite name="example.com/queue" tests="1" failures="0" errors="1" skipped="0">
    <testcase name="TestQueue: two runs of one seed differ [867fc177]" classname="example.com/queue">
      <error message="two runs of one seed differ" type="nondeterminism">first seen in commit-3&#xA;to see it again:&#xA;go test example.com/queue -run &#39;^TestQueue$&#39; -sim.seed=0x5eed -sim.verify&#xA;</error>
    </testcase>
  </testsuite>
  <testsuite name="example.com/register" tests="5" failures="3" errors="1" skipped="0">
    <testcase name="TestRegister: crash: panic in goroutine 7 of node a: 100% of &lt;this&gt; &amp; &#34;that&#34;, 1:2 | `x` [5d118783]" classname="example.com/register" file="register/register_test.go" line="61">
      <error message="panic in goroutine 7 of node a: 100% of &lt;this&gt; &amp; &#34;that&#34;, 1:2 | `x`" type="crash">At 1.3s the power fails on b.&#xA;&#xA;panic in goroutine 7 of node a: 100% of &lt;this&gt; &amp; &#34;that&#34;, 1:2 | `x`&#xA;&#xA;goroutine 7:&#xA;```&#xA;main.go:1&#xA;&#xA;found at register/register_test.go:61&#xA;faults: crash, partition; 2 faults, 1 operation, 2001 steps&#xA;first seen in commit-3&#xA;to see it again:&#xA;terrella replay out/failure-1.json&#xA;</error>
    </testcase>
    <testcase name="TestRegister: linearizable [c1f44a59]" classname="example.com/register" file="register/register_test.go" line="61">
      <failure message="no order explains it" type="property">no order explains it&#xA;&#xA;found at register/register_test.go:61&#xA;faults: crash, partition; 2 faults, 1 operation, 2001 steps&#xA;first seen in commit-3&#xA;to see it again:&#xA;terrella replay out/linearizable-1.json&#xA;</failure>
    </testcase>
    <testcase name="TestRegister: comes back [0d501853]" classname="example.com/register" file="register/register_test.go" line="61">
      <failure message="no order explains it" type="property">no order explains it&#xA;&#xA;found at register/register_test.go:61&#xA;faults: crash, partition; 2 faults, 1 operation, 2001 steps&#xA;first seen in commit-1, was resolved, came back in commit-3&#xA;to see it again:&#xA;terrella replay out/comes-back-1.json&#xA;</failure>
    </testcase>
    <testcase name="TestRegister: stays [667a97e5]" classname="example.com/register" file="register/register_test.go" line="61">
      <failure message="no order explains it" type="property">no order explains it&#xA;&#xA;found at register/register_test.go:61&#xA;faults: crash, partition; 2 faults, 1 operation, 2001 steps&#xA;first seen in commit-1, last seen in commit-2&#xA;to see it again:&#xA;terrella replay out/stays-1.json&#xA;</failure>
    </testcase>
    <testcase name="TestOther" classname="example.com/register">
      <system-out>500 seeds</system-out>
    </testcase>
  </testsuite>
</testsuites>

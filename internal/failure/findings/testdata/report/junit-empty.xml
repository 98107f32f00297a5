<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="terrella" tests="0" failures="0" errors="0"></testsuites>

#!/bin/sh
# Starts a test from another folder than its own, with a shell in between.
cd / && "$@"

copy log from stdin;
-1
\.

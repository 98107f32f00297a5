CREATE TABLE migrations (version int PRIMARY KEY, applied timestamptz NOT NULL DEFAULT now());
CREATE TABLE posts (
    id bigserial PRIMARY KEY,
    title text NOT NULL,
    tag text,
    cents int NOT NULL DEFAULT 250,
    created timestamptz NOT NULL DEFAULT now()
);
